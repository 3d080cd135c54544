package io.hearsay.perf.micro;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Table;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Compares a typed {@link Table#get} of an unchanged value with {@link ConcurrentHashMap#get}, on 1,024 keys,
 * optionally while another thread keeps writing to a different key of the same table.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class TableGetBenchmark
{
    private static final int KEYS = 1_024;

    /** The rate of writes to the other key. */
    @Param({"0", "1000"})
    public int writesPerSecond;

    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    private final String[] keys = IntStream.range(0, KEYS).mapToObj(i -> "key-" + i).toArray(String[]::new);
    private final Map<String, String> map = new ConcurrentHashMap<>();
    private Hearsay node;
    private Table<String> table;
    private int next;

    /** Starts a node with default options, and stores the same entries in its table and in the map. */
    @Setup
    public void start()
    {
        Arrays.stream(keys).forEach(key -> map.put(key, "v".repeat(100)));
        node = Hearsay.builder().bind("127.0.0.1:0").insecure(true).build().start();
        table = node.table("limits");
        table.putAll(map).join();
        if (writesPerSecond > 0)
        {
            final long periodNs = TimeUnit.SECONDS.toNanos(1) / writesPerSecond;
            writer.scheduleAtFixedRate(() -> table.put("other", "value"), 0, periodNs, TimeUnit.NANOSECONDS);
        }
    }

    /** Closes the node. */
    @TearDown
    public void stop()
    {
        writer.shutdown();
        node.close();
    }

    /** Reads the next key from the table. */
    @Benchmark
    public String table()
    {
        return table.get(keys[next++ & KEYS - 1]);
    }

    /** Reads the next key from the map. */
    @Benchmark
    public String concurrentHashMap()
    {
        return map.get(keys[next++ & KEYS - 1]);
    }
}
