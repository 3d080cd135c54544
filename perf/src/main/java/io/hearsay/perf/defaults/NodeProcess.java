package io.hearsay.perf.defaults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import com.sun.management.ThreadMXBean;
import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.NodeSpec;
import io.hearsay.perf.baselines.Product;
import io.hearsay.perf.rig.ChildJvm;
import org.agrona.DirectBuffer;

/**
 * Runs one node of a {@link ProcessCluster}, and executes its commands. A message starts with the time at which it was
 * sent, or with 0 if it is only counted, and then has its kind. The processes are assumed to share the origin of
 * <code>System.nanoTime()</code>.
 */
public final class NodeProcess
{
    private static final int MESSAGE_LENGTH = 64;
    private static final int KEYS = 1_000;
    private static final int KIND_OFFSET = Long.BYTES;

    /** The kinds of a message that node 1 must echo, and of its echo. */
    private static final byte PING = 1;
    private static final byte PONG = 2;

    private final List<Double> latenciesUs = new ArrayList<>();
    private final Map<Long, Long> allocatedByThread = new HashMap<>();
    private final LongAdder receivedCount = new LongAdder();
    private final ExecutorService flooder = Executors.newSingleThreadExecutor();
    private volatile boolean isFlooding;
    private Future<Long> flood;
    private volatile Product product;
    private Product.Channel channel;

    private NodeProcess()
    {
    }

    /** Serves the parent's commands. The arguments are the product, the node's index, a directory and all ports. */
    public static void main(final String[] args) throws Exception
    {
        final NodeProcess process = new NodeProcess();
        final int index = Integer.parseInt(args[1]);
        final List<InetSocketAddress> addresses = Arrays.stream(args).skip(3)
            .map(port -> new InetSocketAddress("127.0.0.1", Integer.parseInt(port))).toList();
        try (Product product = Baselines.start(
            args[0], new NodeSpec(index, addresses, index > 0, "", Path.of(args[2])), process::onMessage))
        {
            process.product = product;
            process.channel = product.openChannel();
            ChildJvm.serve(process::serve);
        }
        finally
        {
            process.flooder.shutdownNow();
        }
    }

    private void onMessage(final int node, final DirectBuffer buffer, final int offset, final int length)
    {
        final long sentNs = buffer.getLong(offset, ByteOrder.BIG_ENDIAN);
        final byte kind = buffer.getByte(offset + KIND_OFFSET);
        if (sentNs == 0)
        {
            receivedCount.increment();
        }
        else if (kind == PING && node == 1)
        {
            echo(ByteBuffer.allocate(MESSAGE_LENGTH).putLong(sentNs).put(PONG).array());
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
                case "members" -> product.memberCount();
                case "reliable" -> product.isReliable();
                case "received" -> receivedCount.sum();
                case "latencies" -> takeLatencies();
                case "measured" -> latencyCount();
                case "compiled" -> ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
                case "allocated" -> allocatedBytes();
                case "datagrams" -> product.datagrams();
                case "flood" -> startFlood();
                case "stop" -> stopFlood();
                default -> send(words[0], Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            });
        }
        catch (final Exception ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    /** Performs an operation at a fixed rate per second. */
    private int send(final String operation, final int count, final int rate) throws Exception
    {
        final long startNs = System.nanoTime();
        for (int i = 0; i < count; i++)
        {
            final String key = "key-" + i % KEYS;
            final byte[] message = new byte[MESSAGE_LENGTH];
            LockSupport.parkNanos(startNs + TimeUnit.SECONDS.toNanos(i) / rate - System.nanoTime());
            ByteBuffer.wrap(message).putLong(System.nanoTime()).put(operation.equals("echo") ? PING : 0);
            switch (operation)
            {
                case "publish", "echo" -> channel.send(message);
                case "nothing" -> Thread.onSpinWait();
                case "put" -> product.put(key, message);
                case "request" -> record(ByteBuffer.wrap(product.request(message)).getLong());
                default -> throw new IllegalArgumentException("Unknown command " + operation + ".");
            }
        }
        return count;
    }

    private boolean startFlood()
    {
        isFlooding = true;
        flood = flooder.submit(() ->
        {
            long count = 0;
            for (; isFlooding; count++)
            {
                channel.send(new byte[MESSAGE_LENGTH]);
            }
            return count;
        });
        return true;
    }

    private long stopFlood() throws InterruptedException, ExecutionException, TimeoutException
    {
        isFlooding = false;
        return flood.get(1, TimeUnit.MINUTES);
    }
}
