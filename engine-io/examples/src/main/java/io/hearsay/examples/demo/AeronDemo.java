package io.hearsay.examples.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import io.hearsay.aeron.AeronBridge;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs three nodes, an embedded media driver and an Aeron bridge on the first node. Messages flow from the nodes to one
 * Aeron stream and from another stream to the nodes. The demo checks that each message arrives exactly once.
 */
public final class AeronDemo
{
    private static final int NODES = 3;
    private static final String CHANNEL = "aeron:ipc?term-length=1m";
    private static final int OUT_STREAM = 1_001;
    private static final int IN_STREAM = 1_002;
    private static final int OUT_TOPIC = 1;
    private static final int IN_TOPIC = 2;
    private static final int READ_LIMIT = 256;
    private static final int OFFER_LIMIT = 16;
    private static final Path MEMORY = Path.of("/dev/shm");

    private final int messages;
    private final List<GossipEngine> engines;
    private final List<GossipClient> clients = new ArrayList<>();
    private final List<DeliveryCheck> toAeron = new ArrayList<>();
    private final List<DeliveryCheck> fromAeron = new ArrayList<>();
    private final int[] offered = new int[NODES];
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
    private final AeronBridge bridge;
    private final Subscription out;
    private final ExclusivePublication in;
    private int offeredToAeron;

    private AeronDemo(final DemoCluster cluster, final int messages) throws IOException
    {
        this.messages = messages;
        engines = cluster.launch(NODES);
        for (int i = 0; i < NODES; i++)
        {
            clients.add(cluster.closeLater(GossipClient.attach(
                engines.get(i).directory(), new ClientContext().topics(IN_TOPIC))));
            toAeron.add(new DeliveryCheck("node " + i + " to Aeron", messages));
            fromAeron.add(new DeliveryCheck("Aeron to node " + i, messages));
        }

        final Path directory = Files.isWritable(MEMORY) ?
            Files.createTempDirectory(MEMORY, "hearsay-demo-aeron-") : Files.createTempDirectory("hearsay-demo-aeron-");
        cluster.closeLater(() -> IoUtil.delete(directory.toFile(), true));
        final String driver = cluster.closeLater(MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(directory.resolve("driver").toString())
            .threadingMode(ThreadingMode.SHARED)
            .errorHandler(cluster::onError))).aeronDirectoryName();
        bridge = cluster.closeLater(AeronBridge.connect(new AeronBridge.Context()
            .engine(engines.get(0).directory())
            .aeronDirectory(driver)
            .republish(OUT_TOPIC, CHANNEL, OUT_STREAM)
            .subscribe(CHANNEL, IN_STREAM, IN_TOPIC)
            .awaitSubscribers(true)
            .errorHandler(cluster::onError)));
        AgentRunner.startOnThread(cluster.closeLater(
            new AgentRunner(new BackoffIdleStrategy(), cluster::onError, null, bridge)));
        final Aeron aeron = cluster.closeLater(Aeron.connect(
            new Aeron.Context().aeronDirectoryName(driver).errorHandler(cluster::onError)));
        out = aeron.addSubscription(CHANNEL, OUT_STREAM);
        in = aeron.addExclusivePublication(CHANNEL, IN_STREAM);
        cluster.await(() -> out.isConnected() && in.isConnected(), "the bridge did not connect to the media driver");
    }

    /**
     * Runs the demo. The system property {@code demo.messages} sets the message count, and {@code demo.timeout} sets
     * the time limit.
     */
    public static void main(final String[] args) throws InterruptedException
    {
        DemoRunner.main(AeronDemo::run);
    }

    static String run(final DemoRunner settings, final PrintStream stream) throws IOException
    {
        final int messages = (int)settings.number("demo.messages", 20_000, 1, 10_000_000);
        try (DemoCluster cluster = new DemoCluster(settings.timeoutNs()))
        {
            final AeronDemo demo = new AeronDemo(cluster, messages);
            final long startNs = System.nanoTime();
            try
            {
                cluster.exchange(demo::work, demo::delivered, 2L * messages * NODES);
            }
            finally
            {
                demo.print(stream);
            }

            return String.format(
                Locale.ROOT,
                "nodes=%d to-aeron=%d from-aeron=%d delivered=%d lost=0 duplicated=0 ms=%d",
                NODES, (long)messages * NODES, messages, demo.delivered(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
        }
    }

    private int work()
    {
        int workCount = out.poll(this::onAeronMessage, READ_LIMIT);
        for (int i = 0; i < NODES; i++)
        {
            final DeliveryCheck check = fromAeron.get(i);
            workCount += clients.get(i).poll((payload, offset, length, header) -> check.onMessage(
                payload.getInt(offset + Integer.BYTES), header.nodeId() == engines.get(0).nodeId()), READ_LIMIT);
            for (int j = 0; j < OFFER_LIMIT && offered[i] < messages && offer(i); j++)
            {
                workCount++;
            }
        }
        for (int j = 0; j < OFFER_LIMIT && offeredToAeron < messages && offerToAeron(); j++)
        {
            workCount++;
        }

        return workCount;
    }

    private void onAeronMessage(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        final int node = buffer.getInt(offset);
        toAeron.get(node).onMessage(
            buffer.getInt(offset + Integer.BYTES),
            AeronBridge.isFrom(header.reservedValue(), engines.get(node).nodeId()));
    }

    private boolean offer(final int node)
    {
        message.putInt(0, node);
        message.putInt(Integer.BYTES, offered[node]);
        final long result = clients.get(node).offer(message, 0, message.capacity(), OUT_TOPIC);
        if (result < 0 && result != GossipClient.BACK_PRESSURED)
        {
            throw new DemoFailure("node " + node + " cannot publish: result " + result);
        }

        offered[node] += result > 0 ? 1 : 0;
        return result > 0;
    }

    private boolean offerToAeron()
    {
        message.putInt(Integer.BYTES, offeredToAeron);
        final boolean isOffered = in.offer(message, 0, message.capacity()) > 0;
        offeredToAeron += isOffered ? 1 : 0;
        return isOffered;
    }

    private long delivered()
    {
        return Stream.concat(toAeron.stream(), fromAeron.stream()).mapToLong(DeliveryCheck::count).sum();
    }

    private void print(final PrintStream stream)
    {
        stream.println("from                    to                        offered  delivered");
        final String aeron = "Aeron stream ";
        for (int i = 0; i < NODES; i++)
        {
            row(stream, "node " + i + ", topic " + OUT_TOPIC, aeron + OUT_STREAM, offered[i], toAeron.get(i));
        }
        for (int i = 0; i < NODES; i++)
        {
            row(stream, aeron + IN_STREAM, "node " + i + ", topic " + IN_TOPIC, offeredToAeron, fromAeron.get(i));
        }
        stream.println("bridge: " + bridge.counters().entrySet().stream().filter(counter -> counter.getValue() > 0)
            .map(counter -> counter.getKey().label() + " " + counter.getValue()).collect(Collectors.joining("; ")));
    }

    private static void row(
        final PrintStream stream, final String from, final String to, final int sent, final DeliveryCheck check)
    {
        stream.printf(Locale.ROOT, "%-22s  %-22s  %9d  %9d%n", from, to, sent, check.count());
    }
}
