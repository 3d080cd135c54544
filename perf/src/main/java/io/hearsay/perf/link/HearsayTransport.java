package io.hearsay.perf.link;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.OfferResult;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An encrypted Hearsay node with default options. It has one seed.
 */
final class HearsayTransport implements Transport
{
    private static final int PORT = 7400;
    private static final int POLL_LIMIT = 256;
    private static final int JOIN_TIMEOUT_S = 60;
    private static final long RETRY_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(1);

    private final GossipEngine engine;

    HearsayTransport(final EndpointSpec spec, final DeliveryLog log)
    {
        // The name makes the engine directory unique, because all namespaces share the file system.
        engine = GossipEngine.launch(new GossipEngine.Context()
            .bind(spec.address() + ':' + PORT)
            .option("hearsay.zone", spec.zone())
            .nodeName("shaped-link-" + ProcessHandle.current().pid())
            .discovery(spec.seed() + ':' + PORT)
            .passphrase("shared passphrase for shaped link benchmarks"));
        if (spec.isReceiver())
        {
            final GossipClient client =
                engine.newClient(new ClientContext().gapHandler((origin, first, last, cause) -> log.onGap()));
            Background.start("receiver", () -> receive(client, log));
        }
    }

    @Override
    public void awaitEndpoints(final int count)
    {
        if (!engine.awaitMembers(count, TimeUnit.SECONDS.toNanos(JOIN_TIMEOUT_S)))
        {
            throw new IllegalStateException(
                "Expected " + count + " members within " + JOIN_TIMEOUT_S + " s, but found " + engine.members());
        }
    }

    @Override
    public Channel openChannel()
    {
        final GossipClient client = engine.newClient(new ClientContext().publishOnly(true));
        return (message) -> send(client, message);
    }

    @Override
    public void close()
    {
        engine.close();
    }

    private static void send(final GossipClient client, final UnsafeBuffer message) throws IOException
    {
        long result = client.offer(message, 0, message.capacity());
        while (result == GossipClient.BACK_PRESSURED || result == GossipClient.NOT_CONNECTED)
        {
            LockSupport.parkNanos(RETRY_NS);
            result = client.offer(message, 0, message.capacity());
        }
        if (result < 0)
        {
            throw new IOException("The offer failed: " + OfferResult.of(result).explanation());
        }
    }

    private static void receive(final GossipClient client, final DeliveryLog log) throws IOException
    {
        final MessageHandler handler = (buffer, offset, length, header) -> log.onMessage(buffer, offset, length);
        while (!client.isClosed())
        {
            if (client.poll(handler, POLL_LIMIT) == 0)
            {
                client.awaitDelivery(WAIT_NS);
            }
        }
        throw new IOException("The receiving client was closed: " + client.closeReason());
    }
}
