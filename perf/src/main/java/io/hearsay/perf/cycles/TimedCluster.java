package io.hearsay.perf.cycles;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageHandler;
import io.hearsay.perf.baselines.MemoryDirectory;
import io.hearsay.perf.rig.Samples;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentInvoker;

/** Runs engines and their clients on the calling thread, and times each duty cycle. */
final class TimedCluster implements AutoCloseable
{
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final MessageHandler DISCARD = (buffer, offset, length, header) -> {};
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long UNIT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int UNIT_DATAGRAMS = 32;

    /** A longer cycle counts as working even if it reports no work. */
    private static final long MAX_IDLE_NS = TimeUnit.MICROSECONDS.toNanos(50);

    private final MemoryDirectory directory = MemoryDirectory.create();
    private final Path disk = Files.createTempDirectory("hearsay-cycles-");
    private final DatagramChannel channel = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(8_192);
    private final List<Node> nodes = new ArrayList<>();
    private final List<Node> stopped = new ArrayList<>();
    private final List<Double> unitsNs = new ArrayList<>();
    private CycleTimes times = new CycleTimes();
    private boolean includesIdle;
    private volatile boolean isClosing;
    private long unitDeadlineNs = System.nanoTime();

    record Node(GossipEngine engine, AgentInvoker invoker, GossipClient client)
    {
    }

    TimedCluster() throws IOException
    {
    }

    /** Returns a path on disk that is deleted with the cluster. */
    Path path(final String name)
    {
        return disk.resolve(name);
    }

    Node node(final int index)
    {
        return nodes.get(index);
    }

    /** Starts a node. The cycles in which its client connects are not timed. */
    Node add(final GossipEngine.Context context)
    {
        if (!nodes.isEmpty())
        {
            context.discovery(node(0).engine.localAddress());
        }
        final GossipEngine engine = GossipEngine.launch(context
            .bind("127.0.0.1:0").externalAgent(true).option("hearsay.closeTimeout", "0s").errorHandler(this::onError)
            .directory(directory.path().resolve("node-" + (nodes.size() + stopped.size()))));
        final AgentInvoker invoker = new AgentInvoker(Throwable::printStackTrace, null, engine.agent());
        invoker.start();
        final Node node = new Node(engine, invoker, connect(engine, invoker));
        nodes.add(node);
        cycle();
        return node;
    }

    private static GossipClient connect(final GossipEngine engine, final AgentInvoker invoker)
    {
        return GossipClient.attach(
            engine.directory(), new ClientContext().manualKeepAlive(true).engineInvoker(invoker));
    }

    /** Stops running the newest node, which the others see as a crash. */
    void stopLast()
    {
        stopped.add(nodes.remove(nodes.size() - 1));
    }

    void awaitMembers()
    {
        runUntil(() -> nodes.stream().allMatch(node -> node.engine.counter("members") == nodes.size()));
    }

    void run(final long durationMs, final Runnable application)
    {
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
        while (System.nanoTime() - endNs < 0)
        {
            application.run();
            cycle();
        }
    }

    void runUntil(final BooleanSupplier condition)
    {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean())
        {
            if (System.nanoTime() - startNs > TIMEOUT_NS)
            {
                throw new IllegalStateException("The event has not ended within two minutes.");
            }
            cycle();
        }
    }

    void cycle()
    {
        for (int i = 0; i < nodes.size(); i++)
        {
            final Node node = nodes.get(i);
            final long startNs = THREADS.getCurrentThreadCpuTime();
            final int work = node.invoker.invoke();
            final long durationNs = THREADS.getCurrentThreadCpuTime() - startNs;
            if (work > 0 || includesIdle || durationNs > MAX_IDLE_NS)
            {
                times.record(durationNs);
            }
            node.client.keepAlive();
            node.client.poll(DISCARD, Integer.MAX_VALUE);
        }
        if (System.nanoTime() - unitDeadlineNs > 0)
        {
            sampleUnit();
        }
    }

    /** Discards the cycles so far. */
    void begin(final boolean includesIdleCycles)
    {
        includesIdle = includesIdleCycles;
        times = new CycleTimes();
        unitsNs.clear();
        sampleUnit();
    }

    /** Returns the number of cycles, and then their total, the unit, the p50, p99, long and maximum in nanoseconds. */
    String report()
    {
        return times.count() + " " + times.totalNs() + " " + new Samples(unitsNs).median() + " " +
            times.percentileNs(50) + " " + times.percentileNs(99) + " " + times.longNs() + " " +
            times.percentileNs(100);
    }

    void sampleUnit()
    {
        try
        {
            final SocketAddress address = channel.getLocalAddress();
            channel.configureBlocking(false);
            final long startNs = THREADS.getCurrentThreadCpuTime();
            for (int i = 0; i < UNIT_DATAGRAMS; i++)
            {
                channel.send(datagram.clear(), address);
                channel.receive(datagram.clear());
            }
            unitsNs.add((THREADS.getCurrentThreadCpuTime() - startNs) / (double)UNIT_DATAGRAMS);
            unitDeadlineNs = System.nanoTime() + UNIT_INTERVAL_NS;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Ignores the warnings about the abrupt end of the cluster. */
    private void onError(final Throwable error)
    {
        if (!isClosing)
        {
            System.err.println(error);
        }
    }

    @Override
    public void close()
    {
        isClosing = true;
        nodes.addAll(stopped);
        nodes.forEach(node -> CloseHelper.closeAll(node.invoker, node.engine, node.client));
        CloseHelper.closeAll(channel, directory);
        IoUtil.delete(disk.toFile(), true);
    }
}
