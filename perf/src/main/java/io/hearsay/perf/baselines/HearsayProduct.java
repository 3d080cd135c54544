package io.hearsay.perf.baselines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.Codec;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.History;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.OfferResult;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.testing.TestCa;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs Hearsay through its polling API. A single node is encrypted, and has the given options and one seed.
 * <p>
 * Under a {@link LoadSpec}, each node has one client. The variant is <code>OCB</code> and the maximum datagram
 * length, optionally followed by one of these words:
 * <ul>
 * <li><code>journal</code> enables a journal in the temporary directory;</li>
 * <li><code>certificates</code> authenticates nodes by a certificate instead of a shared key;</li>
 * <li><code>signed</code> uses certificates and allows a second identity, so that broadcasts are signed.</li>
 * </ul>
 * All other options have their defaults unless <code>hearsay.*</code> system properties override them.
 */
final class HearsayProduct implements Product
{
    private static final long JOURNAL_LENGTH = 512L * 1024 * 1024;
    static final int POLL_LIMIT = 256;
    private static final int KEEP_ALIVE_MASK = 63;
    private static final int TIMEOUT_S = 60;
    private static final long RETRY_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(1);
    static final String PASSPHRASE = "shared passphrase for loopback benchmarks";

    private final List<Node> localNodes = new ArrayList<>();
    private final Node[] nodes;
    private final MemoryDirectory directory = MemoryDirectory.create();
    /** The parent directory of the journals, or null if journaling is disabled. */
    private final Path journals;
    /** The engine of a single node, or null under a {@link LoadSpec}. */
    private final GossipEngine singleEngine;
    private final UnsafeBuffer published = new UnsafeBuffer(0, 0);
    private GossipClient publisher;
    private long publishedPosition;

    HearsayProduct(final LoadSpec spec, final DeliveryHandler deliveryHandler)
    {
        nodes = new Node[spec.nodes()];
        singleEngine = null;
        final String[] words = spec.variant().split(" ");
        final String extra = words.length > 2 ? words[2] : "";
        final boolean isSigned = extra.equals("signed");
        journals = extra.equals("journal") ? newJournals() : null;
        final TestCa ca = new TestCa("benchmark");
        final Path certificates = isSigned || extra.equals("certificates") ?
            ca.issue("node").writeTo(directory.path().resolve("tls"), ca) : null;
        try
        {
            for (int i = 0; i < spec.nodes(); i++)
            {
                final boolean isReceiver = i >= spec.publishers() || spec.publishers() > 1;
                final GossipEngine.Context context = context(i, certificates)
                    .option("hearsay.maxDatagramLength", words[1])
                    .externalAgent(true);
                if (isSigned)
                {
                    context.option(EngineProperty.ALLOWED_IDENTITIES.key(), "node,other");
                }
                nodes[i] = new Node(i, context, isReceiver, deliveryHandler);
                localNodes.add(nodes[i]);
            }
            localNodes.forEach((node) -> node.engine.discover());
            StartupWait.await(this::pollConnected, "all nodes have discovered each other");
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    HearsayProduct(final NodeSpec spec, final GossipEngine.Context context, final DeliveryHandler deliveryHandler)
        throws IOException
    {
        nodes = new Node[0];
        journals = null;
        if (spec.directory() == null)
        {
            context.directory(directory.path().resolve("node")).passphrase(PASSPHRASE);
        }
        else
        {
            context.directory(spec.engineDirectory()).keyFile(spec.keyFile());
        }
        singleEngine = GossipEngine.launch(context
            .nodeName("node-" + spec.index())
            .bind(NodeSpec.text(spec.address()))
            .option("hearsay.zone", spec.zone())
            .discovery(NodeSpec.text(spec.seed())));
        if (spec.isReceiver())
        {
            final GossipClient client = singleEngine.newClient(
                new ClientContext().gapHandler((origin, first, last, cause) -> deliveryHandler.onGap()));
            Background.start("receiver", () -> receive(client, handler(spec.index(), deliveryHandler)));
        }
    }

    static MessageHandler handler(final int number, final DeliveryHandler deliveryHandler)
    {
        return (payload, offset, length, header) ->
        {
            // A node may publish through other clients, but only deliveries over the network are measured.
            if (!header.isLocal())
            {
                deliveryHandler.onMessage(number, payload, offset, length);
            }
        };
    }

    private static void receive(final GossipClient client, final MessageHandler handler) throws IOException
    {
        while (!client.isClosed())
        {
            if (client.poll(handler, POLL_LIMIT) == 0)
            {
                client.awaitDelivery(WAIT_NS, TimeUnit.NANOSECONDS);
            }
        }
        throw new IOException("The receiving client was closed: " + client.closeReason());
    }

    private GossipEngine.Context context(final int number, final Path certificates)
    {
        final GossipEngine.Context context = new GossipEngine.Context()
            .bind(Loopback.HOST + ":0")
            .directory(directory.path().resolve("node-" + number))
            .discovery(() -> localNodes.stream().map((node) -> node.engine.localAddress()).toList())
            .errorHandler(Throwable::printStackTrace);
        if (journals != null)
        {
            context.journal(journals.resolve("node-" + number))
                .option(EngineOption.JOURNAL_LENGTH.key(), String.valueOf(JOURNAL_LENGTH));
        }
        return certificates == null ? context.passphrase(PASSPHRASE) : context.certificates(certificates);
    }

    private static Path newJournals()
    {
        try
        {
            return Files.createTempDirectory("hearsay-journals-");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private boolean pollConnected()
    {
        localNodes.forEach(Node::doWork);
        return localNodes.stream().allMatch(
            (node) -> node.engine.counter("peers-live") == nodes.length - 1);
    }

    /** A Hearsay engine and its single client. */
    private final class Node implements Agent, AutoCloseable
    {
        private final GossipEngine engine;
        private final AgentInvoker invoker;
        private final GossipClient client;
        private final MessageHandler handler;
        private int cycle;

        Node(
            final int number,
            final GossipEngine.Context options,
            final boolean isReceiver,
            final DeliveryHandler deliveryHandler)
        {
            engine = GossipEngine.launch(options);
            final ClientContext context = new ClientContext().manualKeepAlive(true);
            invoker = new AgentInvoker(Throwable::printStackTrace, null, engine.agent());
            invoker.start();
            context.engineInvoker(invoker);
            client = GossipClient.attach(engine.directory(), isReceiver ? context : context.publishOnly(true));
            handler = handler(number, deliveryHandler);
        }

        @Override
        public int doWork()
        {
            // Send client heartbeats from this thread, so that no background thread disturbs the measurement.
            return invoker.invoke() + ((cycle++ & KEEP_ALIVE_MASK) == 0 ? client.keepAlive() : 0);
        }

        @Override
        public String roleName()
        {
            return "engine";
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(client, invoker, engine);
        }
    }

    @Override
    public Agent engine(final int node)
    {
        return nodes[node];
    }

    @Override
    public boolean offer(final int publisher, final DirectBuffer buffer, final int length)
    {
        return offer(nodes[publisher].client, buffer, length);
    }

    @Override
    public void awaitMembers(final int count)
    {
        if (!singleEngine.awaitMembers(count, TIMEOUT_S, TimeUnit.SECONDS))
        {
            throw new IllegalStateException(
                "Expected " + count + " members within " + TIMEOUT_S + " s, but found " + singleEngine.members());
        }
    }

    @Override
    public int memberCount()
    {
        return singleEngine.members().size();
    }

    /** Only one thread at a time may publish. */
    @Override
    public void publish(final byte[] message)
    {
        if (publisher == null)
        {
            publisher = singleEngine.newClient(new ClientContext().publishOnly(true));
        }
        published.wrap(message);
        publishedPosition =
            publisher.offer(published, 0, message.length, 0, GossipClient.RELIABLE, TIMEOUT_S, TimeUnit.SECONDS);
        if (publishedPosition < 0)
        {
            throw new IllegalStateException("The offer failed with " + OfferResult.of(publishedPosition) + ".");
        }
    }

    @Override
    public CompletableFuture<?> publishWithReceipt(final byte[] message)
    {
        publish(message);
        if (!publisher.awaitConfirmed(publishedPosition, TIMEOUT_S, TimeUnit.SECONDS))
        {
            throw new IllegalStateException("The message was not confirmed within " + TIMEOUT_S + " s.");
        }
        return CompletableFuture.completedFuture(message);
    }

    @Override
    public void replay(final int count, final boolean isDurable)
    {
        if (isDurable)
        {
            throw new UnsupportedOperationException("The polling API has no durable subscriptions.");
        }
        final ClientContext context = new ClientContext().deliverLocal(true).history(History.inJournal());
        try (GossipClient client = singleEngine.newClient(context))
        {
            final int[] deliveredCount = new int[1];
            final MessageHandler counter = (_, _, _, _) -> deliveredCount[0]++;
            while (deliveredCount[0] < count)
            {
                if (client.poll(counter, POLL_LIMIT) == 0 && !client.awaitDelivery(TIMEOUT_S, TimeUnit.SECONDS))
                {
                    throw new IllegalStateException("Replayed " + deliveredCount[0] + " of " + count + " messages.");
                }
            }
        }
    }

    @Override
    public <V> ProductTable<?, V> openTable(final Codec<V> codec)
    {
        return new PollingTable<>(singleEngine.newClient(new ClientContext().publishOnly(true)), "entries", codec);
    }

    @Override
    public long offHeapTableBytes()
    {
        return singleEngine.counter("table-used");
    }

    @Override
    public Channel openChannel()
    {
        final GossipClient client = singleEngine.newClient(new ClientContext().publishOnly(true));
        final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        return (message) ->
        {
            buffer.wrap(message);
            while (!offer(client, buffer, message.length))
            {
                LockSupport.parkNanos(RETRY_NS);
            }
        };
    }

    static boolean offer(final GossipClient client, final DirectBuffer buffer, final int length)
    {
        final long result = client.offer(buffer, 0, length);
        if (result == GossipClient.CLOSED || result == GossipClient.TOO_LONG)
        {
            throw new IllegalStateException(
                "The Hearsay offer failed with result " + result + ", close reason " + client.closeReason());
        }

        return result > 0;
    }

    @Override
    public int poll(final int node)
    {
        final Node polled = nodes[node];
        return polled.client.poll(polled.handler, POLL_LIMIT);
    }

    @Override
    public double datagrams()
    {
        return sum(CounterDescriptor.PACKETS_SENT);
    }

    @Override
    public double bytes()
    {
        return sum(CounterDescriptor.BYTES_SENT);
    }

    private long sum(final CounterDescriptor counter)
    {
        return localNodes.stream().mapToLong((node) -> node.engine.counter(counter.label())).sum();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(localNodes);
        CloseHelper.close(singleEngine);
        if (journals != null)
        {
            IoUtil.delete(journals.toFile(), true);
        }
        directory.close();
    }
}
