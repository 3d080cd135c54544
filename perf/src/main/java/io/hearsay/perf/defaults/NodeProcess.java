package io.hearsay.perf.defaults;

import com.sun.management.ThreadMXBean;
import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.DeliveryHandler;
import io.hearsay.perf.baselines.NodeSpec;
import io.hearsay.perf.baselines.Product;
import io.hearsay.perf.rig.ChildJvm;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Runs one node of a {@link ProcessCluster}, and executes its commands. A message starts with the time at which it was
 * sent, or with 0 if it is only counted, and then has its kind. The processes are assumed to share the origin of
 * <code>System.nanoTime()</code>.
 */
public final class NodeProcess implements DeliveryHandler
{
    private static final int KEYS = 1_000;
    private static final int KIND_OFFSET = Long.BYTES;

    /** The kinds of a message that node 1 must echo, and of its echo. */
    private static final byte PING = 1;
    private static final byte PONG = 2;

    private final List<Double> latenciesUs = new ArrayList<>();
    private final Map<Long, Long> allocatedByThread = new HashMap<>();
    private final LongAdder receivedCount = new LongAdder();
    private volatile Product product;
    private Flooder flooder;
    private TableOperations<?, ?> table;
    private CacheOperations cache;

    private NodeProcess()
    {
    }

    /**
     * Serves the parent's commands. The arguments are the product, the node's index, whether it is a receiver, a
     * directory and all ports.
     */
    public static void main(final String[] args) throws Exception
    {
        final NodeProcess process = new NodeProcess();
        final int index = Integer.parseInt(args[1]);
        final List<InetSocketAddress> addresses = Arrays.stream(args).skip(4)
            .map(port -> new InetSocketAddress("127.0.0.1", Integer.parseInt(port))).toList();
        try (Product product = Baselines.start(
            args[0], new NodeSpec(index, addresses, Boolean.parseBoolean(args[2]), "", Path.of(args[3])), process);
            Flooder flooder = new Flooder(product, process.receivedCount::increment))
        {
            process.product = product;
            process.flooder = flooder;
            ChildJvm.serve(process::serve);
        }
    }

    @Override
    public void onMessage(final int node, final byte[] message)
    {
        onMessage(node, ByteBuffer.wrap(message).getLong(0), message[KIND_OFFSET], message.length);
    }

    @Override
    public void onMessage(final int node, final DirectBuffer buffer, final int offset, final int length)
    {
        onMessage(node, buffer.getLong(offset, ByteOrder.BIG_ENDIAN), buffer.getByte(offset + KIND_OFFSET), length);
    }

    private void onMessage(final int node, final long sentNs, final byte kind, final int length)
    {
        if (sentNs == 0)
        {
            receivedCount.increment();
        }
        else if (kind == PING && node == 1)
        {
            echo(ByteBuffer.allocate(length).putLong(sentNs).put(PONG).array());
        }
        else if (kind == PONG ? node == 0 : node == 1)
        {
            record(sentNs);
        }
    }

    private void echo(final byte[] message)
    {
        try
        {
            product.echo(message);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private synchronized int latencyCount()
    {
        return latenciesUs.size();
    }

    /** Returns the bytes that all threads have allocated. One that has ended keeps its last reading. */
    private long allocatedBytes()
    {
        final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        for (final long id : threads.getAllThreadIds())
        {
            allocatedByThread.merge(id, threads.getThreadAllocatedBytes(id), Math::max);
        }
        return allocatedByThread.values().stream().mapToLong(Long::longValue).sum();
    }

    private synchronized void record(final long sentNs)
    {
        latenciesUs.add((System.nanoTime() - sentNs) / 1e3);
    }

    private synchronized String takeLatencies()
    {
        final String text = latenciesUs.stream().map(String::valueOf).collect(Collectors.joining(" "));
        latenciesUs.clear();
        return text;
    }

    private String serve(final String command)
    {
        final String[] words = command.split(" ");
        try
        {
            return String.valueOf(switch (words[0])
            {
                case "members" -> awaitMembers(Integer.parseInt(words[1]));
                case "reliable" -> product.isReliable();
                case "received" -> receivedCount.sum();
                case "latencies" -> takeLatencies();
                case "measured" -> latencyCount();
                case "compiled" -> ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
                case "allocated" -> allocatedBytes();
                case "heap" -> usedHeapBytes();
                case "stored" -> product.offHeapTableBytes();
                case "open-table" -> table = TableOperations.open(product, words[1]);
                case "table" -> table.serve(words);
                case "open-cache" ->
                    cache = new CacheOperations(product, Integer.parseInt(words[1]), KeyPattern.of(words[2]));
                case "cache" -> cache.serve(words);
                case "journal" -> JournalOperations.serve(product, words);
                case "datagrams" -> product.datagrams();
                case "progress" -> receivedCount.sum() + " " + System.nanoTime();
                case "profile" -> startProfile(Path.of(command.substring(command.indexOf(' ') + 1)));
                case "prepare" -> prepare(Workload.of(words[1]));
                case "flood" -> startFlood(Workload.of(words[1]));
                case "stop" -> flooder.stop();
                case "send", "pretend" -> send(
                    Workload.of(words[1]), Integer.parseInt(words[2]), Integer.parseInt(words[3]),
                    words[0].equals("pretend"));
                default -> throw new IllegalArgumentException("Unknown command " + command + ".");
            });
        }
        catch (final Exception ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private int awaitMembers(final int count)
    {
        product.awaitMembers(count);
        return count;
    }

    private static long usedHeapBytes()
    {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Performs operations at a fixed rate per second. Pretending does everything except calling the product. */
    private int send(final Workload workload, final int count, final int rate, final boolean isPretending)
        throws IOException, InterruptedException, ExecutionException
    {
        final long startNs = System.nanoTime();
        for (int i = 0; i < count; i++)
        {
            final String key = "key-" + i % KEYS;
            final byte[] message = new byte[workload.length()];
            LockSupport.parkNanos(startNs + TimeUnit.SECONDS.toNanos(i) / rate - System.nanoTime());
            ByteBuffer.wrap(message).putLong(System.nanoTime()).put(workload == Workload.ECHO ? PING : 0);
            if (!isPretending)
            {
                switch (workload)
                {
                    case PUT -> product.put(key, message);
                    case REQUEST, REQUEST_1M -> record(ByteBuffer.wrap(product.request(message).get()).getLong());
                    case RECEIPT ->
                    {
                        product.publishWithReceipt(new byte[message.length]).get();
                        record(ByteBuffer.wrap(message).getLong());
                    }
                    default -> product.publish(message);
                }
            }
        }
        return count;
    }

    private Workload prepare(final Workload workload)
    {
        flooder.prepare(workload);
        return workload;
    }

    private Workload startFlood(final Workload workload)
    {
        flooder.start(workload);
        return workload;
    }

    /** Starts a flight recording, which is written when the process exits. */
    private static Path startProfile(final Path file) throws IOException, ParseException
    {
        final Recording recording = new Recording(Configuration.getConfiguration("profile"));
        // Unlike execution samples, these include the time in system calls.
        recording.enable("jdk.CPUTimeSample").with("throttle", "2ms").withStackTrace();
        recording.setDestination(file);
        recording.setDumpOnExit(true);
        recording.start();
        return file;
    }
}
