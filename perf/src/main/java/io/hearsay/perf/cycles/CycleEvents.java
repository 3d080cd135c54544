package io.hearsay.perf.cycles;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.perf.rig.ChildJvm;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** Causes the events of {@link CycleTimesRig} in a child process. It uses only the public API of the engine. */
public final class CycleEvents
{
    /** The events that share a cluster. The events from <code>journal</code> to <code>32-members</code> are floods. */
    static final List<List<String>> GROUPS = List.of(
        List.of("idle", "paced", "first-touch", "flood"), List.of("large"), List.of("journal"),
        List.of("certificates"), List.of("loss"), List.of("32-members"),
        List.of("bulk-load", "overwrite", "sync", "checkpoint"), List.of("growth"), List.of("many-tables"),
        List.of("expiry"), List.of("join", "fail", "detach", "rotation"));

    private static final int SMALL_LENGTH = 64;
    private static final int LARGE_LENGTH = 16 << 20;
    private static final int VALUE_LENGTH = 100;
    private static final int UNLIMITED = Integer.MAX_VALUE;
    private static final long PACED_INTERVAL_NS = 100_000;
    private static final long MAX_PUT_NS = 8_000;
    private static final int MAX_TABLES = 20_000;
    private static final String TABLE = "table";
    private static final String OLD_KEY = "0123456789abcdef".repeat(4);
    private static final String NEW_KEY = "fedcba9876543210".repeat(4);
    private static final Runnable NOTHING = () -> {};

    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[LARGE_LENGTH]);
    private final List<String> reports = new ArrayList<>();
    private final List<String> selected;
    private final int entries;
    private final int durationMs;
    private TimedCluster cluster;
    private long dueNs;

    private CycleEvents(final List<String> selected, final int entries, final int durationMs)
    {
        this.selected = selected;
        this.entries = entries;
        this.durationMs = durationMs;
    }

    /** Serves commands that name a group's first event. The arguments are the events, entries and milliseconds. */
    public static void main(final String[] args) throws IOException
    {
        final List<String> selected = List.of(args[0].split(","));
        final int entries = Integer.parseInt(args[1]);
        final int durationMs = Integer.parseInt(args[2]);
        final CycleEvents warmUp = new CycleEvents(selected, entries / 10, durationMs);
        final CycleEvents events = new CycleEvents(selected, entries, durationMs);
        warmUp.run("warm-up");
        ChildJvm.serve(group ->
        {
            if (List.of("bulk-load", "growth", "many-tables", "expiry").contains(group))
            {
                warmUp.run(group);
            }
            return events.run(group);
        });
    }

    private String run(final String group)
    {
        reports.clear();
        try (TimedCluster opened = new TimedCluster())
        {
            cluster = opened;
            writeKeys(OLD_KEY);
            switch (group)
            {
                case "warm-up" -> warmUp();
                case "idle" -> traffic();
                case "large" -> flood(
                    group, 3, LARGE_LENGTH, i -> context().option("hearsay.publicationRingLength", "64m"));
                case "journal" -> flood(group, 3, SMALL_LENGTH, i -> context().journal(cluster.path("journal-" + i)));
                case "certificates" ->
                {
                    final TestCa ca = new TestCa("benchmark");
                    final Path files = ca.issue("node").writeTo(cluster.path("tls"), ca);
                    flood(group, 3, SMALL_LENGTH, i -> context().certificates(files));
                }
                case "loss" -> flood(group, 3, SMALL_LENGTH, i -> context().option("hearsay.injectedLossPercent", "2"));
                case "32-members" -> flood(group, 32, SMALL_LENGTH, i -> context());
                case "bulk-load" -> replication();
                case "growth" ->
                {
                    start(1, i -> tableContext());
                    measure(group, () -> put(entries, entries, 16, null));
                }
                case "many-tables" -> manyTables();
                case "expiry" -> expiry();
                case "join" -> administration();
                default -> throw new IllegalArgumentException("Unknown group of events " + group + ".");
            }
            return String.join(";", reports);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void warmUp()
    {
        IntStream.range(0, 1_000).forEach(i -> cluster.sampleUnit());
        flood("warm-up", 3, SMALL_LENGTH, i -> context());
        publishPaced();
    }

    private void traffic()
    {
        start(3, i -> context());
        publishPaced();
        measure("paced", this::publishPaced);
        measure("idle", () -> cluster.run(durationMs, NOTHING));
        final GossipEngine engine = cluster.node(0).engine();
        measure("first-touch", () -> cluster.runUntil(() ->
        {
            offer(1_024, 1);
            return engine.counter("bytes-sent") > 2 * engine.counter("log-length");
        }));
        measureFlood("flood", SMALL_LENGTH);
    }

    private void publishPaced()
    {
        dueNs = System.nanoTime();
        cluster.run(durationMs, () ->
        {
            if (System.nanoTime() - dueNs >= 0)
            {
                offer(SMALL_LENGTH, 1);
                dueNs += PACED_INTERVAL_NS;
            }
        });
    }

    private void flood(
        final String event, final int nodes, final int length, final IntFunction<GossipEngine.Context> contexts)
    {
        start(nodes, contexts);
        measureFlood(event, length);
    }

    private void measureFlood(final String event, final int length)
    {
        final Runnable flood = () -> cluster.run(durationMs, () -> offer(length, UNLIMITED));
        flood.run();
        measure(event, flood);
    }

    private void replication()
    {
        start(2, i -> tableContext());
        measure("bulk-load", () -> put(entries, entries, UNLIMITED, null));
        if (selected.contains("overwrite"))
        {
            measure("overwrite", () -> put(entries, Math.min(entries, 1_000), 16, null));
        }
        if (selected.contains("sync") || selected.contains("checkpoint"))
        {
            // A node with a journal writes a checkpoint directly after its initial sync.
            final GossipEngine joiner = cluster.add(tableContext().journal(cluster.path("journal"))).engine();
            final long length = cluster.node(0).engine().counter("table-used");
            final File file = cluster.path("journal").resolve("table.checkpoint").toFile();
            measure("sync", () -> cluster.runUntil(() -> joiner.counter("table-used") >= length));
            measure("checkpoint", () -> cluster.runUntil(() -> file.length() >= (long)entries * VALUE_LENGTH));
        }
    }

    /** Adds and removes keys in many small tables, so that lists begin, end and share buckets all the time. */
    private void manyTables()
    {
        start(1, i -> tableContext());
        final GossipClient client = cluster.node(0).client();
        final List<SharedTable> tables =
            IntStream.range(0, Math.min(entries, MAX_TABLES)).mapToObj(i -> client.table(TABLE + i)).toList();
        final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);
        measure("many-tables", () ->
        {
            for (int i = 0; i < entries;)
            {
                final SharedTable table = tables.get(i % tables.size());
                final int round = i / tables.size();
                key.putLong(0, round / 2);
                final long result = round % 2 == 0 ?
                    table.put(key, 0, Long.BYTES, payload, 0, VALUE_LENGTH) : table.remove(key, 0, Long.BYTES);
                if (!isAccepted(result) || ++i % 16 == 0)
                {
                    cluster.cycle();
                }
            }
        });
    }

    /** Lets all entries expire at the same time. */
    private void expiry()
    {
        start(1, i -> tableContext());
        final long deadlineNs = System.nanoTime() + entries * MAX_PUT_NS;
        put(entries, entries, UNLIMITED, () -> Math.max(TimeUnit.SECONDS.toNanos(1), deadlineNs - System.nanoTime()));
        cluster.runUntil(() -> System.nanoTime() - deadlineNs >= 0);
        measure("expiry", () -> cluster.runUntil(() -> cluster.node(0).engine().counter("table-used") < entries));
    }

    private void administration()
    {
        final Supplier<GossipEngine.Context> contexts = () -> context().option("hearsay.peerTimeout", "1s");
        start(3, i -> contexts.get());
        measure("join", () -> start(1, i -> contexts.get()));
        cluster.stopLast();
        measure("fail", cluster::awaitMembers);

        // Another thread connects the client, so that all cycles of its departure are run by the cluster.
        final GossipEngine engine = cluster.node(0).engine();
        final CompletableFuture<GossipClient> client =
            CompletableFuture.supplyAsync(() -> GossipClient.attach(engine.directory(), new ClientContext()));
        cluster.runUntil(client::isDone);
        measure("detach", () ->
        {
            cluster.runUntil(CompletableFuture.runAsync(client.join()::close)::isDone);
            cluster.runUntil(() -> engine.counter("clients") == 1);
            cluster.run(200, NOTHING);
        });
        measure("rotation", () ->
        {
            writeKeys(NEW_KEY + "\n" + OLD_KEY);
            cluster.run(2_500, NOTHING);
        });
    }

    private void measure(final String event, final Runnable action)
    {
        cluster.begin(event.equals("idle"));
        action.run();
        if (selected.contains(event))
        {
            reports.add(event + " " + cluster.report());
        }
    }

    private void start(final int count, final IntFunction<GossipEngine.Context> contexts)
    {
        IntStream.range(0, count).mapToObj(contexts).forEach(cluster::add);
        cluster.awaitMembers();
        cluster.run(100, NOTHING);
    }

    private GossipEngine.Context context()
    {
        return new GossipEngine.Context().keyFile(cluster.path("key")).option("hearsay.maxDatagramLength", "8k");
    }

    private GossipEngine.Context tableContext()
    {
        return context().option("hearsay.tableLength",
            String.valueOf(BitUtil.findNextPositivePowerOfTwo(500 * entries)));
    }

    private void writeKeys(final String keys)
    {
        try
        {
            final Path file = Files.writeString(Files.createTempFile(cluster.path(""), "key", ""), keys);
            Files.move(file, cluster.path("key"), StandardCopyOption.ATOMIC_MOVE);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void offer(final int length, final int limit)
    {
        int count = 0;
        while (count < limit && isAccepted(cluster.node(0).client().offer(payload, 0, length)))
        {
            count++;
        }
    }

    /** Writes values and waits for their confirmation. They do not expire if the supplier is null. */
    private void put(final int count, final int keys, final int perCycle, final LongSupplier ttlNs)
    {
        final GossipClient client = cluster.node(0).client();
        final SharedTable table = client.table(TABLE);
        final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);
        long result = 0;
        for (int i = 0; i < count;)
        {
            key.putLong(0, i % keys);
            result = ttlNs == null ? table.put(key, 0, Long.BYTES, payload, 0, VALUE_LENGTH) :
                table.put(key, 0, Long.BYTES, payload, 0, VALUE_LENGTH, ttlNs.getAsLong(), TimeUnit.NANOSECONDS);
            if (!isAccepted(result) || ++i % perCycle == 0)
            {
                cluster.cycle();
            }
        }
        final long position = result;
        cluster.runUntil(() -> client.confirmedPosition() >= position);
    }

    private static boolean isAccepted(final long result)
    {
        if (result < 0 && result != GossipClient.BACK_PRESSURED)
        {
            throw new IllegalStateException("The client refused a write with result " + result + ".");
        }
        return result >= 0;
    }
}
