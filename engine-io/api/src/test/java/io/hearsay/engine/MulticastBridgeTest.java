package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.status.EngineStatus;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Runs nodes in separate network namespaces, connected by a bridge that stops forwarding multicast to some of them. The
 * test's clients attach through shared memory. This test requires Linux and root privileges.
 */
@Tag("long")
@Timeout(300)
class MulticastBridgeTest
{
    private static final int HOSTS = 4;
    private static final int BATCH = 100;
    private static final String PREFIX = "hearsay-" + ProcessHandle.current().pid();

    @TempDir
    Path parent;

    private final List<ChildJvm> nodes = new ArrayList<>();
    private final List<GossipClient> clients = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
    private long publishedCount;
    private long receivedCount;
    private long lostCount;

    /** Runs a node in a child process, configured through system properties. */
    public static void main(final String[] args)
    {
        ChildJvm.endWithParent();
        GossipEngine.launch(new GossipEngine.Context().option(EngineOption.PROBE_INTERVAL.key(), "100ms"));
        System.out.println("ready");
    }

    @BeforeEach
    void connectHosts()
    {
        assumeTrue(succeeds("ip", "netns", "add", PREFIX), "needs root and the program ip");
        require("ip", "-n", PREFIX, "link", "add", "bridge", "type", "bridge");
        require("ip", "-n", PREFIX, "link", "set", "bridge", "up");
        for (int i = 0; i < HOSTS; i++)
        {
            require("ip", "netns", "add", host(i));
            require("ip", "-n", host(i), "link", "add", "eth0", "type", "veth", "peer", "port" + i, "netns", PREFIX);
            require("ip", "-n", host(i), "address", "add", address(i) + "/24", "dev", "eth0");
            require("ip", "-n", host(i), "link", "set", "eth0", "up");
            require("ip", "-n", PREFIX, "link", "set", "port" + i, "master", "bridge", "up");
        }
    }

    @AfterEach
    void disconnectHosts()
    {
        CloseHelper.closeAll(clients);
        CloseHelper.closeAll(nodes);
        for (int i = 0; i < HOSTS; i++)
        {
            succeeds("ip", "netns", "delete", host(i));
        }
        succeeds("ip", "netns", "delete", PREFIX);
    }

    @Test
    void shouldLoseNoMessagesWhenMulticastReachabilityChanges()
    {
        for (int i = 0; i < HOSTS; i++)
        {
            launch(i);
        }
        for (int i = 0; i < HOSTS; i++)
        {
            clients.add(GossipClient.attach(parent.resolve("node-" + i), new ClientContext()
                .gapHandler((origin, first, last, cause) -> lostCount += last - first + 1)));
        }
        assertTrue(clients.get(0).awaitMembers(HOSTS, Await.TIMEOUT_NS, TimeUnit.NANOSECONDS));

        publishUntilMulticastReaches(HOSTS - 1);
        setMulticastForwarding(1, false);
        publishUntilMulticastReaches(HOSTS - 2);
        for (int i = 0; i < HOSTS; i++)
        {
            setMulticastForwarding(i, false);
        }
        // A single remaining peer is sent unicast, so it may still be marked as reachable.
        publishUntilMulticastReaches(0, 1);
        for (int i = 0; i < HOSTS; i++)
        {
            setMulticastForwarding(i, true);
        }
        publishUntilMulticastReaches(HOSTS - 1);
    }

    private void launch(final int host)
    {
        final List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", host(host)));
        final List<String> java = ChildJvm.command(MulticastBridgeTest.class);
        command.add(java.get(0));
        final List<String> others = new ArrayList<>();
        for (int i = 0; i < HOSTS; i++)
        {
            others.add(address(i) + ":7400");
        }
        command.addAll(List.of(
            "-Dhearsay.insecure=true",
            "-Dhearsay.bind=" + address(host) + ":7400",
            "-Dhearsay.discovery=" + String.join(",", others),
            "-Dhearsay.directory=" + parent.resolve("node-" + host),
            "-Dhearsay.multicast=239.255.77.7:7401"));
        command.addAll(java.subList(1, java.size()));
        nodes.add(ChildJvm.start(command));
        assertEquals("ready", nodes.get(host).line());
    }

    private void publishUntilMulticastReaches(final int count)
    {
        publishUntilMulticastReaches(count, count);
    }

    /**
     * Publishes continuously until the number of peers that are reachable by multicast is in the given range, and then
     * verifies that every node has received all messages.
     */
    private void publishUntilMulticastReaches(final int min, final int max)
    {
        Await.until(() ->
        {
            publishBatch();
            final long count = multicastReachableCount();
            return count >= min && count <= max;
        }, min + " to " + max + " peers to be reachable by multicast");
        Await.until(() -> poll() == publishedCount * (HOSTS - 1), "all messages");
        assertEquals(0, lostCount);
    }

    private void publishBatch()
    {
        for (int i = 0; i < BATCH; i++)
        {
            publishedCount += clients.get(0).offer(message, 0, message.capacity()) > 0 ? 1 : 0;
        }
        poll();
    }

    private long poll()
    {
        for (int i = 1; i < HOSTS; i++)
        {
            clients.get(i).poll((buffer, offset, length, header) -> receivedCount++, BATCH);
        }
        return receivedCount;
    }

    private long multicastReachableCount()
    {
        try (EngineStatus status = EngineStatus.open(parent.resolve("node-0")))
        {
            return status.rows(CounterScope.PEER).stream()
                .filter((peer) -> peer.is(CounterDescriptor.PEER_MULTICAST_REACHABLE)).count();
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    private void setMulticastForwarding(final int host, final boolean isForwarded)
    {
        // Simulate an IGMP snooping switch that has lost a port's group membership.
        require("ip", "-n", PREFIX, "link", "set", "bridge", "type", "bridge", "mcast_snooping", "0");
        require("bridge", "-n", PREFIX, "link", "set", "dev", "port" + host, "mcast_flood", isForwarded ? "on" : "off");
    }

    private static String host(final int number)
    {
        return PREFIX + "-" + number;
    }

    private static String address(final int host)
    {
        return "10.77.0." + (host + 1);
    }

    private static void require(final String... command)
    {
        assertTrue(succeeds(command), String.join(" ", command));
    }

    private static boolean succeeds(final String... command)
    {
        try
        {
            return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
        }
        catch (final IOException ex)
        {
            return false;
        }
        catch (final InterruptedException ex)
        {
            throw new AssertionError(ex);
        }
    }
}
