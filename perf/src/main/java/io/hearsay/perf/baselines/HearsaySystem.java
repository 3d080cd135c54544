package io.hearsay.perf.baselines;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageHandler;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.TestCa;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Runs one Hearsay engine and one client per node. The variant specifies the cipher (<code>OCB</code> or
 * <code>NONE</code>) and the maximum datagram length, optionally followed by one of these words:
 * <ul>
 * <li><code>journal</code> enables a journal in the temporary directory;</li>
 * <li><code>multicast</code> sends to a multicast group;</li>
 * <li><code>thread</code> runs each engine on a dedicated thread with the default idle strategy;</li>
 * <li><code>certificates</code> authenticates nodes by a certificate instead of a shared key.</li>
 * </ul>
 * All other options have their defaults unless <code>hearsay.*</code> system properties override them.
 */
final class HearsaySystem implements LoadSystem
{
    private static final long JOURNAL_LENGTH = 512L * 1024 * 1024;
    private static final int POLL_LIMIT = 256;
    private static final int KEEP_ALIVE_MASK = 63;

    private final List<Node> localNodes = new ArrayList<>();
    private final Node[] nodes;
    private final ProcessLayout layout;
    private final MemoryDirectory directory = MemoryDirectory.create();
    private final boolean isEncrypted;
    private final boolean hasThreads;
    private final int maxDatagramLength;
    /** The parent directory of the journals, or null if journaling is disabled. */
    private final Path journals;
    /** The directory with the certificate that all nodes share, or null if they use a cluster key. */
    private final Path certificates;
    private final String group;

    HearsaySystem(final LoadSpec spec, final ProcessLayout layout, final DeliveryHandler deliveryHandler)
    {
        this.layout = layout;
        nodes = new Node[spec.nodes()];
        final String[] words = spec.variant().split(" ");
        isEncrypted = !"NONE".equals(words[0]);
        maxDatagramLength = Integer.parseInt(words[1]);
        final String extra = words.length > 2 ? words[2] : "";
        hasThreads = extra.equals("thread");
        journals = extra.equals("journal") ? newJournals() : null;
        final TestCa ca = new TestCa("benchmark");
        certificates =
            extra.equals("certificates") ? ca.issue("node").writeTo(directory.path().resolve("tls"), ca) : null;
        final InetSocketAddress address = Loopback.group(layout);
        group = extra.equals(Loopback.MULTICAST) ? address.getHostString() + ':' + address.getPort() : "";
        try
        {
            for (int i = 0; i < spec.nodes(); i++)
            {
                if (layout.isLocal(i))
                {
                    final boolean isReceiver = i >= spec.publishers() || spec.publishers() > 1;
                    nodes[i] = new Node(i, isReceiver, deliveryHandler);
                    localNodes.add(nodes[i]);
                }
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

    private GossipEngine.Context context(final int number)
    {
        final GossipEngine.Context context = new GossipEngine.Context()
            .bind(Loopback.HOST + ':' + layout.port(number))
            .directory(directory.path().resolve("node-" + number))
            .discovery(() -> List.of(addresses()))
            .maxDatagramLength(maxDatagramLength)
            .errorHandler(Throwable::printStackTrace)
            .externalAgent(!hasThreads)
            .option(EngineProperty.MULTICAST.key(), group);
        if (journals != null)
        {
            context.journal(journals.resolve("node-" + number))
                .option(EngineOption.JOURNAL_LENGTH.key(), JOURNAL_LENGTH);
        }
        if (certificates != null)
        {
            return context.certificates(certificates);
        }
        return isEncrypted ? context.passphrase("shared passphrase for loopback benchmarks") : context.insecure(true);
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

    private String[] addresses()
    {
        return layout.isOneProcess() ?
            localNodes.stream().map((node) -> node.engine.localAddress()).toArray(String[]::new) :
            Arrays.stream(layout.ports()).mapToObj((port) -> Loopback.HOST + ':' + port).toArray(String[]::new);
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
        /** Drives the engine's duty cycle. Null if the engine runs on a dedicated thread. */
        private final AgentInvoker invoker;
        private final GossipClient client;
        private final MessageHandler handler;
        private int cycle;

        Node(final int number, final boolean isReceiver, final DeliveryHandler deliveryHandler)
        {
            engine = GossipEngine.launch(context(number));
            final ClientContext context = new ClientContext().manualKeepAlive(true);
            invoker = hasThreads ? null : new AgentInvoker(Throwable::printStackTrace, null, engine.agent());
            if (!hasThreads)
            {
                invoker.start();
                context.engineInvoker(invoker);
            }
            client = GossipClient.connect(engine.directory(), isReceiver ? context : context.publishOnly(true));
            handler = (payload, offset, length, header) -> deliveryHandler.onMessage(number, payload, offset);
        }

        @Override
        public int doWork()
        {
            // Send client heartbeats from this thread, so that no background thread disturbs the measurement.
            return (hasThreads ? 0 : invoker.invoke()) + ((cycle++ & KEEP_ALIVE_MASK) == 0 ? client.keepAlive() : 0);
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
        final long result = nodes[publisher].client.offer(buffer, 0, length);
        if (result == GossipClient.CLOSED || result == GossipClient.TOO_LONG)
        {
            throw new IllegalStateException(
                "The Hearsay offer failed with result " + result + ", close reason " +
                nodes[publisher].client.closeReason());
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
        if (journals != null)
        {
            IoUtil.delete(journals.toFile(), true);
        }
        directory.close();
    }
}
