package io.hearsay.perf.micro;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Table;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Compares a typed {@link Table#get} of an unchanged value with {@link ConcurrentHashMap#get}, on 1,024 keys. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class TableGetBenchmark
{
    private static final int KEYS = 1_024;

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
        node = Hearsay.builder().bind("127.0.0.1:0").insecure().build().start();
        table = node.table("limits");
        table.putAll(map).join();
    }

    /** Closes the node. */
    @TearDown
    public void stop()
    {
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
