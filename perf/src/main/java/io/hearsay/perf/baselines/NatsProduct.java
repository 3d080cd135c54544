package io.hearsay.perf.baselines;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.StreamConfiguration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Core NATS with its Java client. The first node starts the <code>nats-server</code> that is on the path. Delivery is
 * at most once, because the server disconnects a slow consumer. The limits of the server and the client are raised so
 * that a slice of a flood fits. A put is a publication, which does less than the key-value store of JetStream.
 */
final class NatsProduct implements Product
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final int nodeCount;
    private final Process server;
    private final Connection connection;
    private final JetStream jetStream;
    private final Dispatcher dispatcher;
    private final boolean isReceiver;

    /** With JetStream, a stream in the journal's directory stores the broadcasts and acknowledges them. */
    NatsProduct(final NodeSpec spec, final boolean hasJetStream, final DeliveryHandler handler)
        throws IOException, InterruptedException, JetStreamApiException
    {
        nodeCount = spec.addresses().size();
        server = spec.index() > 0 ? null : startServer(spec, hasJetStream);
        // Drops are reported as a result, and the first node has to wait for its server.
        connection = Nats.connectReconnectOnConnect(new Options.Builder().server("nats://" + NodeSpec.text(spec.seed()))
            .reconnectWait(Duration.ofMillis(10)).maxReconnects(-1).errorListener(new ErrorListener() {}).build());
        jetStream = hasJetStream ? connection.jetStream() : null;
        if (hasJetStream && server != null)
        {
            connection.jetStreamManagement()
                .addStream(StreamConfiguration.builder().name("events").subjects("events").build());
        }

        isReceiver = spec.isReceiver();
        dispatcher = connection.createDispatcher(message -> handler.onMessage(spec.index(), message.getData()));
        dispatcher.setPendingLimits(0, 0);
        dispatcher.subscribe(isReceiver ? "events" : "echoes");
        if (spec.index() == 1)
        {
            dispatcher.subscribe("requests", message -> connection.publish(message.getReplyTo(), message.getData()));
        }
    }

    private static Process startServer(final NodeSpec spec, final boolean hasJetStream) throws IOException
    {
        final Path config = Files.writeString(
            spec.directory().resolve("nats.conf"),
            "listen: " + NodeSpec.text(spec.seed()) + "\nmax_pending: 2GB\nwrite_deadline: \"60s\"\n" +
            (hasJetStream ? "jetstream { store_dir: \"" + spec.journalDirectory() + "\" }\n" : ""));
        return new ProcessBuilder("nats-server", "-c", config.toString())
            .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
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
    public void publish(final byte[] message)
    {
        connection.publish("events", message);
    }

    @Override
    public CompletableFuture<?> publishWithReceipt(final byte[] message)
    {
        return jetStream.publishAsync("events", message);
    }

    @Override
    public Consumer<byte[]> openTopic(final String name, final Consumer<byte[]> listener)
    {
        if (isReceiver)
        {
            dispatcher.subscribe(name, message -> listener.accept(message.getData()));
            try
            {
                connection.flush(TIMEOUT);
            }
            catch (final TimeoutException | InterruptedException ex)
            {
                throw new IllegalStateException("The server has not confirmed the subscription to " + name + ".", ex);
            }
        }
        return message -> connection.publish(name, message);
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
    public CompletableFuture<byte[]> request(final byte[] request)
    {
        return connection.requestWithTimeout("requests", request, TIMEOUT).thenApply(Message::getData);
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
