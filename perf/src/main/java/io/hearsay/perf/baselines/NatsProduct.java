package io.hearsay.perf.baselines;

import java.io.IOException;
import java.time.Duration;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;

/**
 * Core NATS with its Java client. The first node starts the <code>nats-server</code> that is on the path. Delivery is
 * at most once, because the server and the client drop the messages of a slow consumer. A put is a publication, which
 * does less than the key-value store of JetStream.
 */
final class NatsProduct implements Product
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final int nodeCount;
    private final Process server;
    private final Connection connection;

    NatsProduct(final NodeSpec spec, final DeliveryHandler handler) throws IOException, InterruptedException
    {
        nodeCount = spec.addresses().size();
        server = spec.index() > 0 ? null : new ProcessBuilder(
            "nats-server", "-a", spec.seed().getHostString(), "-p", Integer.toString(spec.seed().getPort()))
            .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        // Drops are reported as a result, and the first node has to wait for its server.
        connection = Nats.connectReconnectOnConnect(new Options.Builder().server("nats://" + NodeSpec.text(spec.seed()))
            .reconnectWait(Duration.ofMillis(10)).maxReconnects(-1).errorListener(new ErrorListener() {}).build());

        final Dispatcher dispatcher =
            connection.createDispatcher(message -> handler.onMessage(spec.index(), message.getData()));
        dispatcher.subscribe(spec.isReceiver() ? "events" : "echoes");
        if (spec.index() == 1)
        {
            dispatcher.subscribe("requests", message -> connection.publish(message.getReplyTo(), message.getData()));
        }
    }

    @Override
    public int memberCount()
    {
        return nodeCount;
    }

    @Override
    public boolean isReliable()
    {
        return false;
    }

    @Override
    public Channel openChannel()
    {
        return message -> connection.publish("events", message.clone());
    }

    @Override
    public void put(final String key, final byte[] value)
    {
        connection.publish("events", value);
    }

    @Override
    public void echo(final byte[] message)
    {
        connection.publish("echoes", message);
    }

    @Override
    public byte[] request(final byte[] request) throws InterruptedException
    {
        return connection.request("requests", request, TIMEOUT).getData();
    }

    @Override
    public void close()
    {
        try
        {
            connection.close();
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
        finally
        {
            if (server != null)
            {
                server.destroy();
            }
        }
    }
}
