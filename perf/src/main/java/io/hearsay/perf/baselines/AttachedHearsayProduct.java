package io.hearsay.perf.baselines;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageHandler;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AgentInvoker;

/** Runs the clients of encrypting Hearsay engines in another process. */
final class AttachedHearsayProduct implements Product
{
    private final GossipClient[] clients;
    private final MessageHandler[] handlers;

    AttachedHearsayProduct(final LoadSpec spec, final Path engineDirectory, final DeliveryHandler deliveryHandler)
    {
        clients = new GossipClient[spec.nodes()];
        handlers = new MessageHandler[spec.nodes()];
        for (int i = 0; i < clients.length; i++)
        {
            clients[i] = GossipClient.attach(
                engineDirectory.resolve("" + i),
                new ClientContext().manualKeepAlive(true).publishOnly(i == 0 && spec.publishers() == 1));
            handlers[i] = HearsayProduct.handler(i, deliveryHandler);
        }
    }

    static List<AgentInvoker> startEngines(final LoadSpec spec, final Path directory)
    {
        if (!spec.variant().matches("OCB \\d+"))
        {
            throw new IllegalArgumentException("Cannot attach to the variant " + spec.variant() + ". Use OCB 8192.");
        }

        final List<GossipEngine> engines = new ArrayList<>();
        for (int i = 0; i < spec.nodes(); i++)
        {
            final GossipEngine.Context context = new GossipEngine.Context()
                .bind(Loopback.HOST + ":0")
                .directory(directory.resolve("" + i))
                .passphrase(HearsayProduct.PASSPHRASE)
                .option("hearsay.maxDatagramLength", spec.variant().split(" ")[1])
                .externalAgent(true);
            engines.add(GossipEngine.launch(i == 0 ? context : context.discovery(engines.get(0).localAddress())));
        }
        final List<AgentInvoker> invokers = engines.stream()
            .map((engine) -> new AgentInvoker(Throwable::printStackTrace, null, engine.agent())).toList();
        invokers.forEach(AgentInvoker::start);
        StartupWait.await(() ->
        {
            invokers.forEach(AgentInvoker::invoke);
            return engines.stream().allMatch((engine) -> engine.counter("peers-live") == spec.nodes() - 1);
        }, "all nodes have discovered each other");
        return invokers;
    }

    @Override
    public boolean offer(final int publisher, final DirectBuffer buffer, final int length)
    {
        return HearsayProduct.offer(clients[publisher], buffer, length);
    }

    @Override
    public int poll(final int node)
    {
        clients[node].keepAlive();
        return clients[node].poll(handlers[node], HearsayProduct.POLL_LIMIT);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(clients);
    }
}
