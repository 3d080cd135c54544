package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.system.check.ClientHistory;
import io.hearsay.system.check.ClientHistory.Kind;
import io.hearsay.system.check.ClientHistory.Mode;
import io.hearsay.system.check.History;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.check.Subscriber;
import io.hearsay.system.check.Verdict;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Kills attached processes and restarts their engine under load, while a typed and a polling client stay attached.
 * Nothing may be lost without a report, and no file, mapping or descriptor may remain. The system properties
 * <code>hearsay.test.clientKills</code> and <code>hearsay.test.engineRestarts</code> set the counts.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class AttachmentCheck
{
    private static final int KILLS = Integer.getInteger("hearsay.test.clientKills", 100);
    private static final int RESTARTS = Integer.getInteger("hearsay.test.engineRestarts", 20);
    private static final Duration TIMEOUT = ofSeconds(60);
    /** The burst exceeds the log and a delivery ring, so a client that does not read it stalls the publisher. */
    private static final String BURST = "publish 120 16000";
    private static final List<String> SIZES = List.of("-Dhearsay.logLength=1m", "-Dhearsay.deliveryRingLength=256k");

    private final Random random = new Random(1);
    private final History history = new History(Deployment.SCHEDULING_DELAY);
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<Interval> bursts = new ArrayList<>();
    private final List<Long> engineKillsNs = new ArrayList<>();
    private AttachedProcesses clients;
    private NodeProcess publisher;
    private NodeProcess engine;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AfterEach
    void close()
    {
        CloseHelper.close(clients);
        nodes.forEach(NodeProcess::destroy);
    }

    @Test
    void shouldLoseAndLeakNothingWhenClientsDieAndTheirEngineRestarts() throws IOException
    {
        KeyFile.generate(directory.resolve("cluster.key"));
        clients = new AttachedProcesses(history, List.of(), engineDirectory(), directory);
        publisher = startNode(directory.resolve("publisher"));
        final NodeProcess bystander = startNode(directory.resolve("bystander"));
        startEngine();
        publisher.call("constant");
        publisher.call("load true");
        final AttachedProcess typed = clients.start(Mode.TYPED).awaitProgress();
        final AttachedProcess polling = clients.start(Mode.REATTACHING).awaitProgress();
        final List<String> ofTyped = resourcesOf(typed);
        final List<String> ofPolling = resourcesOf(polling);
        final List<String> ofEngine = resourcesOf(engine);
        final List<String> files = files();

        for (int round = 0; round <= RESTARTS; round++)
        {
            while (bursts.size() < KILLS * (round + 1) / (RESTARTS + 1))
            {
                killClient();
            }
            // A restart would remove the evidence.
            awaitRelease("The engine directory", files, this::files);
            awaitRelease("The engine", ofEngine, () -> resourcesOf(engine));
            awaitRelease("The typed client", ofTyped, () -> resourcesOf(typed));
            awaitRelease("The polling client", ofPolling, () -> resourcesOf(polling));
            if (round < RESTARTS)
            {
                restartEngine(round % 2 == 0);
                typed.awaitProgress();
                polling.awaitProgress();
            }
        }

        publisher.call("load false");
        awaitReceipts();
        clients.finish(List.of(publisher, bystander, engine));
        final long endNs = RealTime.nowNs();
        close();
        new Replay(history, nodes).addClients(clients.all()).summary()
            .forEach((description, count) -> System.out.println(count + " " + description));
        printTimes(bystander.history(), polling.history());
        final Verdict verdict = new Verdict(history.checkDelivery(endNs));
        assertTrue(verdict.violations().isEmpty(), () -> "The run in " + directory + " violates " + verdict);
    }

    private Path engineDirectory()
    {
        return directory.resolve("engine");
    }

    private NodeProcess startNode(final Path nodeDirectory) throws IOException
    {
        final List<String> options = new ArrayList<>(ChildProcess.SMALL_JVM);
        options.addAll(SIZES);
        options.addAll(List.of(
            "-Dhearsay.bind=127.0.0.1:0", "-Dhearsay.directory=" + nodeDirectory,
            "-Dhearsay.keyFile=" + directory.resolve("cluster.key")));
        final NodeProcess node = new NodeProcess(
            List.of(), options, publisher == null ? "" : publisher.call("address"), directory, history,
            new NodeHistory.Setup(
                publisher == null ? null : publisher.history(), false, null, NodeHistory.Sizes.DEFAULT));
        nodes.add(node);
        assertTrue(RealTime.await(() -> node.call("state").startsWith("RUNNING"), TIMEOUT), node + " is not RUNNING");
        return node;
    }

    private void startEngine() throws IOException
    {
        engine = startNode(engineDirectory());
        clients.onEngineStarted(engine);
    }

    private void restartEngine(final boolean isKilled) throws IOException
    {
        if (isKilled)
        {
            engineKillsNs.add(RealTime.nowNs());
            engine.kill();
        }
        else
        {
            engine.stop();
        }
        RealTime.pass(ofMillis(random.nextInt(1_000)));
        startEngine();
        // A dead member would delay the next burst until it is declared failed.
        assertTrue(RealTime.await(() -> publisher.number("members") == 3, TIMEOUT), "The old engine is still listed");
    }

    /** Waits until a connecting client has created its file, before which it has only loaded classes. */
    private void awaitNewFile(final AttachedProcess client, final List<String> oldFiles)
    {
        while (client.isAlive() && oldFiles.containsAll(fileNames()))
        {
            RealTime.pass(ofNanos(200_000));
        }
    }

    private void killClient() throws IOException
    {
        final Mode mode = AttachedProcess.MODES.get(random.nextInt(AttachedProcess.MODES.size()));
        final List<String> oldFiles = fileNames();
        final AttachedProcess victim = clients.start(mode);
        awaitNewFile(victim, oldFiles);
        if (bursts.size() % 2 == 0)
        {
            victim.awaitProgress();
        }
        // The delays range from 0.3 to 300 ms on a logarithmic scale, so that kills interrupt each step of a connect.
        RealTime.pass(ofNanos((long)(300_000 * Math.pow(1_000, random.nextDouble()))));
        final long killedNs = RealTime.nowNs();
        victim.kill();
        publisher.call(BURST);
        awaitReceipts();
        bursts.add(new Interval(killedNs, RealTime.nowNs()));
    }

    private void awaitReceipts()
    {
        assertTrue(RealTime.await(() -> publisher.number("unfinished") == 0, TIMEOUT), "Receipts are still pending");
    }

    private static void awaitRelease(final String owner, final List<String> before, final Supplier<List<String>> now)
    {
        final Supplier<List<String>> surplus = () ->
        {
            final List<String> resources = new ArrayList<>(now.get());
            before.forEach(resources::remove);
            return resources;
        };
        assertTrue(
            RealTime.await(() -> surplus.get().isEmpty(), TIMEOUT),
            () -> owner + " still has " + surplus.get() + " in addition to " + before);
    }

    private List<String> fileNames()
    {
        return List.of(engineDirectory().toFile().list());
    }

    private List<String> files()
    {
        return fileNames().stream().map(AttachmentCheck::withoutNumbers).toList();
    }

    /** Returns the mapped engine files and the descriptors of a process, except those of the lazily opened jars. */
    private List<String> resourcesOf(final ChildProcess process)
    {
        try (Stream<String> maps = Files.lines(process.procFile("maps"));
            Stream<Path> descriptors = Files.list(process.procFile("fd")))
        {
            final Stream<String> mappings = maps.filter(line -> line.contains(engineDirectory().toString()))
                .map(line -> "mapping of " + line.substring(line.indexOf('/')));
            return Stream.concat(mappings, descriptors.flatMap(AttachmentCheck::targetOf))
                .filter(name -> !name.endsWith(".jar")).map(AttachmentCheck::withoutNumbers).toList();
        }
        catch (final IOException ex)
        {
            throw process.failure("cannot be inspected", ex);
        }
    }

    private static Stream<String> targetOf(final Path descriptor)
    {
        try
        {
            return Stream.of(Files.readSymbolicLink(descriptor).toString());
        }
        catch (final IOException ignore)
        {
            return Stream.empty(); // The process has just closed the descriptor.
        }
    }

    private static String withoutNumbers(final String name)
    {
        return name.replaceAll("\\d+", "#");
    }

    private void printTimes(final NodeHistory bystander, final ClientHistory polling)
    {
        System.out.println(KILLS + " clients were killed, " +
            history.clients.stream().filter(client -> client.firstNs(Kind.CONNECTED) == History.NEVER).count() +
            " of them while connecting. The engine was restarted " + RESTARTS + " times.");
        final long[] deliveriesNs = bystander.listener().events(Subscriber.Delivery.class).stream()
            .mapToLong(Subscriber.Delivery::timeNs).toArray();
        print("Delivery stall on another node after a kill", bursts.stream().mapToLong(burst -> IntStream
            .range(1, deliveriesNs.length)
            .filter(i -> deliveriesNs[i] >= burst.startNs() && deliveriesNs[i - 1] <= burst.endNs())
            .mapToLong(i -> deliveriesNs[i] - deliveriesNs[i - 1]).max().orElse(0)));
        print("Time until a client notices a killed engine", engineKillsNs.stream().flatMapToLong(killedNs -> polling
            .events(Kind.UNAVAILABLE, Kind.DISCONNECTED)
            .mapToLong(event -> event.timeNs() - killedNs).filter(delayNs -> delayNs >= 0).limit(1)));
    }

    private static void print(final String title, final LongStream durationsNs)
    {
        final long[] ms = durationsNs.map(TimeUnit.NANOSECONDS::toMillis).sorted().toArray();
        if (ms.length > 0)
        {
            System.out.println(title + ": " + ms[ms.length / 2] + " ms (median), " + ms[ms.length - 1] +
                " ms (maximum). The target is 200 ms.");
        }
    }
}
