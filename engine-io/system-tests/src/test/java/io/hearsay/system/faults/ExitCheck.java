package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.hearsay.system.faults.ExitCluster.Node;
import io.hearsay.system.support.Namespace;
import io.hearsay.system.support.SwitchedNetwork;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.system.faults.ExitCluster.NO_TIMEOUT;
import static io.hearsay.system.faults.ExitCluster.PORT;
import static io.hearsay.system.faults.ExitCluster.awaitRunning;
import static io.hearsay.system.faults.ExitCluster.awaitWatching;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks on real processes that a member is removed immediately if its process has ended, and only then. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ExitCheck
{
    private static final int SIZE = 3;
    private static final int KILLS = 11;
    private static final int FAULTS = 100;

    /** The default <code>peerTimeout</code> cannot end within this time after the last packet of an idle member. */
    private static final Duration EARLY = ofSeconds(2);

    /** The rules that make a running node look like a closed port. */
    private static final List<String> REJECTIONS =
        List.of("reject with icmp port-unreachable", "meta l4proto tcp reject with tcp reset; reject");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    private ExitCluster cluster;

    @AfterEach
    void close()
    {
        CloseHelper.close(cluster);
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(strings = {"udp", "tcp"})
    void shouldConfirmAWriteWithoutAKilledMember(final String transport) throws IOException
    {
        cluster = new ExitCluster(directory, transport, false);
        final List<Node> nodes = cluster.startAll(2, NO_TIMEOUT);
        awaitWatching(nodes);

        nodes.get(1).destroy();

        put(nodes.get(0), 1);
    }

    /** Prints the times from the signal to the receipt of the next write. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"udp,false", "tcp,false", "udp,true", "tcp,true"})
    void shouldNoticeEveryKill(final String transport, final boolean hasCertificates) throws IOException
    {
        cluster = new ExitCluster(directory, transport, hasCertificates);
        cluster.createHosts(SIZE);
        final List<Node> nodes = cluster.startAll(SIZE);
        final List<Long> timesMs = new ArrayList<>();
        for (int i = 0; i < KILLS; i++)
        {
            awaitRunning(nodes);
            awaitWatching(nodes);
            put(nodes.get(0), SIZE);

            final long signaledNs = nodes.get(SIZE - 1).destroy();
            timesMs.add(TimeUnit.NANOSECONDS.toMillis(put(nodes.get(0), SIZE - 1) - signaledNs));

            nodes.set(SIZE - 1, cluster.start(SIZE - 1));
        }

        timesMs.sort(null);
        System.out.printf(
            "%s, %s: median of %d ms from kill -9 to the next receipt, of %s%n",
            transport, hasCertificates ? "certificates" : "shared key", timesMs.get(KILLS / 2), timesMs);
        assertTrue(timesMs.get(KILLS - 1) < EARLY.toMillis(), timesMs::toString);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"udp", "tcp"})
    void shouldNoticeAMemberThatIsTerminatedOrIsFrozenAndThenKilled(final String transport) throws IOException
    {
        cluster = new ExitCluster(directory, transport, false);
        final List<Node> nodes = cluster.startAll(SIZE, NO_TIMEOUT);
        awaitWatching(nodes);
        nodes.get(0).call("busy");

        nodes.get(2).signal("STOP");
        RealTime.pass(EARLY);
        assertEquals(SIZE, nodes.get(0).number("members"));
        nodes.get(2).destroy();
        put(nodes.get(0), 2);

        nodes.get(1).signal("TERM");
        nodes.get(0).await("members", 1);
        put(nodes.get(0), 1);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"udp", "tcp"})
    void shouldKeepALiveMemberThroughPausesAndRejectRules(final String transport) throws IOException
    {
        cluster = new ExitCluster(directory, transport, false);
        final SwitchedNetwork network = cluster.createHosts(SIZE);
        for (int host = 0; host < SIZE; host++)
        {
            network.host(host).run("echo 0 > /proc/sys/net/ipv4/icmp_ratemask");
        }
        final List<Node> nodes = cluster.startAll(SIZE, NO_TIMEOUT);
        awaitWatching(nodes);
        final Random random = new Random(1);
        for (int i = 0; i < FAULTS; i++)
        {
            final int victim = 1 + random.nextInt(SIZE - 1);
            nodes.get(0).call(random.nextInt(4) == 0 ? "idle" : "busy");

            injectFault(i, network, victim, nodes.get(victim), ofMillis(300 + random.nextInt(700)));

            put(nodes.get(0), SIZE);
        }

        nodes.forEach(node -> assertEquals("[]", node.call("failures")));
        awaitWatching(nodes);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"drop", "reject with tcp reset"})
    void shouldFallBackToTheTimeoutIfTheTcpPortIsBlocked(final String verdict) throws IOException
    {
        cluster = new ExitCluster(directory, "udp", false);
        addRule(cluster.createHosts(SIZE).host(2), "input", "tcp dport " + PORT + " " + verdict);

        assertLastNodeIsNotWatched(cluster.startAll(SIZE));
    }

    @Tag("long")
    @Test
    void shouldFallBackToTheTimeoutIfTheTcpPortIsTaken() throws IOException
    {
        cluster = new ExitCluster(directory, "udp", false);
        final SwitchedNetwork network = cluster.createHosts(SIZE);
        final Process other = cluster.startProxy(network.host(2), network.address(2) + ":" + PORT, List.of());
        final List<Node> nodes = cluster.startAll(SIZE);

        other.destroyForcibly().onExit().join();

        assertLastNodeIsNotWatched(nodes);
        assertEquals(1, Files.readAllLines(directory.resolve(nodes.get(2) + ".err")).stream()
            .filter(line -> line.contains("is not available for exit detection")).count());
    }

    /** The end of the proxy causes a FIN and a refusal, and the pause suppresses the ACKs. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"udp", "tcp"})
    void shouldKeepAPausedMemberWhoseProxyIsKilled(final String transport) throws IOException
    {
        cluster = new ExitCluster(directory, transport, false);
        final SwitchedNetwork network = cluster.createHosts(SIZE);
        network.router(0).run("nft 'table ip proxy { chain prerouting { type nat hook prerouting priority -100; " +
            "ip daddr " + network.address(2) + " tcp dport " + PORT + " redirect; }; }'");
        final List<String> backend = List.of(network.address(2) + ":" + PORT);
        final Process proxy = cluster.startProxy(network.router(0), "0.0.0.0:" + PORT, backend);
        final List<Node> nodes = cluster.startAll(SIZE, NO_TIMEOUT);
        nodes.get(2).await("watched", 2);
        RealTime.pass(EARLY);

        nodes.get(2).signal("STOP");
        proxy.destroyForcibly().onExit().join();
        RealTime.pass(EARLY);
        nodes.get(2).signal("CONT");
        cluster.startProxy(network.router(0), "0.0.0.0:" + PORT, backend);

        put(nodes.get(0), SIZE);
        nodes.forEach(node -> assertEquals("[]", node.call("failures")));
        nodes.get(0).await("watched", 1);
    }

    /** Prints how often the proof of an exit gets out before the network is removed, as when a container stops. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"udp,false", "tcp,false", "udp,true", "tcp,true"})
    void shouldRemoveAKilledMemberWhoseNetworkIsRemoved(final String transport, final boolean awaitsExit)
        throws IOException
    {
        cluster = new ExitCluster(directory, transport, false);
        final SwitchedNetwork network = cluster.createHosts(2);
        final Node survivor = cluster.start(0);
        final String gateway = network.host(1).run("ip route show default");
        int earlyCount = 0;
        for (int i = 0; i < KILLS; i++)
        {
            final Node victim = cluster.start(1);
            awaitRunning(List.of(survivor, victim));
            awaitWatching(List.of(survivor, victim));
            put(survivor, 2);

            final String pid = victim.procFile("").getFileName().toString();
            final String wait = awaitsExit ? "while [ -e /proc/" + pid + " ]; do :; done; " : "";
            network.host(1).run("kill -9 " + pid + "; " + wait + "ip link set eth0 down");
            if (RealTime.await(() -> survivor.number("members") == 1, EARLY))
            {
                earlyCount++;
            }

            survivor.await("members", 1);
            network.host(1).ip("link set eth0 up", "route add " + gateway);
        }

        System.out.printf(
            "%s, network removed right after the %s: %d of %d exits were noticed before the timeout%n",
            transport, awaitsExit ? "exit" : "signal", earlyCount, KILLS);
    }

    /** A process that has been paused resumes with a valid lease, and none of its threads has seen the engine end. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"udp,false", "tcp,false", "udp,true", "tcp,true"})
    void shouldBypassTheCachesOfAnAttachedProcessBeforeItsKilledEngineIsSkipped(
        final String transport, final boolean isPaused) throws IOException
    {
        cluster = new ExitCluster(directory, transport, false);
        final Node writer = cluster.start(0);
        for (int i = 0; i < 3; i++)
        {
            final Node engine = cluster.start(1);
            awaitRunning(List.of(writer, engine));
            awaitWatching(List.of(writer, engine));
            final Node attached = cluster.attachTo(engine);
            attached.await("state", "RUNNING 2");
            assertTrue(RealTime.await(() -> isReadingFromCache(attached), FaultRun.TIMEOUT));

            attached.signal(isPaused ? "STOP" : "CONT");
            engine.destroy();
            final long confirmedNs = writer.number("invalidate");
            attached.signal("CONT");

            attached.await("cache", false);
            final long lateNs = attached.number("last hit") - confirmedNs;
            assertTrue(lateNs < 0, "A read found the old value " + lateNs + " ns after the confirmation");
            attached.destroy();
        }
    }

    /** Starts a thread that reads the cached value, and returns false if its first read finds none. */
    private static boolean isReadingFromCache(final Node node)
    {
        node.await("cache", true);
        node.call("read");
        return RealTime.await(() -> node.number("last hit") != 0, EARLY);
    }

    /** Asserts the number of members in the receipt of a write, and returns the time of the receipt. */
    private static long put(final Node node, final int memberCount)
    {
        final String[] receipt = node.call("put").split(" ");
        assertEquals(memberCount, Integer.parseInt(receipt[0]));
        return Long.parseLong(receipt[1]);
    }

    private static void assertLastNodeIsNotWatched(final List<Node> nodes) throws IOException
    {
        nodes.get(2).await("watched", 2);
        nodes.get(0).await("watched", 1);
        nodes.get(0).call("busy");
        nodes.get(2).pause(ofSeconds(1));
        put(nodes.get(0), SIZE);
        assertEquals("[]", nodes.get(0).call("failures"));

        nodes.get(2).destroy();

        put(nodes.get(0), SIZE - 1);
    }

    /**
     * Injects one of 20 combinations: a pause or none, destroyed sockets or none, and no rule or one of the rejections
     * on one of the two sides. The combination without any fault becomes a pause.
     */
    private static void injectFault(
        final int number, final SwitchedNetwork network, final int victim, final Node node, final Duration duration)
        throws IOException
    {
        final boolean destroysSockets = number / 2 % 2 == 1;
        final int rule = number / 4 % 5;
        final boolean isPaused = number % 2 == 1 || rule == 0 && !destroysSockets;
        final boolean isOnVictim = rule <= REJECTIONS.size();
        final Namespace host = network.host(isOnVictim ? victim : 0);
        if (isPaused)
        {
            node.signal("STOP");
        }
        if (rule > 0)
        {
            final String rejection = REJECTIONS.get(rule % REJECTIONS.size());
            final String others = "ip daddr != " + network.address(victim) + " accept; ip protocol icmp accept; ";
            addRule(host, isOnVictim ? "input" : "output", others + rejection);
        }
        if (destroysSockets)
        {
            host.run("ss --kill --tcp state established"); // The new watch connections then meet the rule.
        }
        RealTime.pass(duration);
        host.run("nft flush ruleset");
        node.signal("CONT");
    }

    private static void addRule(final Namespace host, final String hook, final String rule) throws IOException
    {
        host.run("nft 'table ip fault { chain filter { type filter hook " + hook + " priority 0; " + rule + "; }; }'");
    }
}
