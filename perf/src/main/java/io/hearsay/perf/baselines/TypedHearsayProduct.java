package io.hearsay.perf.baselines;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.crypto.keys.KeyFile;

/** The typed API of Hearsay with a cluster key, which makes it the only product that encrypts. */
final class TypedHearsayProduct implements Product
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Hearsay node;
    private final Topic<byte[]> topic;
    private final Topic<byte[]> echoes;
    private final Table<byte[]> table;
    private final Endpoint<byte[], byte[]> echo;
    private Member server;

    /** Starts a node. If the executor is null, the listeners run on the default threads. */
    TypedHearsayProduct(
        final NodeSpec spec,
        final HearsayBuilder builder,
        final Executor executor,
        final DeliveryHandler handler)
        throws IOException
    {
        final Path keyFile = spec.directory().resolve("cluster.key");
        if (spec.index() == 0)
        {
            KeyFile.generate(keyFile);
        }
        node = builder.option("hearsay.nodeName", "node-" + spec.index()).bind(NodeSpec.text(spec.address()))
            .option("hearsay.discovery", NodeSpec.text(spec.seed())).keyFile(keyFile)
            .directory(spec.directory().resolve("node-" + spec.index())).build();
        topic = node.topic("events", Codec.bytes());
        echoes = node.topic("echoes", Codec.bytes());
        table = node.table("values", Codec.bytes());
        echo = node.endpoint("echo", Codec.bytes(), Codec.bytes());
        if (spec.isReceiver())
        {
            subscribe(topic, message -> handler.onMessage(spec.index(), message.value()), executor);
            table.watch(change -> handler.onMessage(spec.index(), change.newValue()));
            echo.serveSync(Message::value);
        }
        else
        {
            subscribe(echoes, message -> handler.onMessage(spec.index(), message.value()), executor);
        }
        if (!node.start().awaitMembers(spec.index() + 1, TIMEOUT))
        {
            throw new IllegalStateException("The node has not found the other nodes.");
        }
    }

    /** Uses only methods that earlier releases have too, so that those releases can serve as baselines. */
    private static void subscribe(
        final Topic<byte[]> topic, final Consumer<Message<byte[]>> listener, final Executor executor)
    {
        if (executor == null)
        {
            topic.subscribe(listener);
        }
        else
        {
            topic.subscribe(listener, executor);
        }
    }

    @Override
    public int memberCount()
    {
        return node.members().size();
    }

    @Override
    public Channel openChannel()
    {
        return topic::publish;
    }

    @Override
    public void put(final String key, final byte[] value)
    {
        table.put(key, value);
    }

    @Override
    public void echo(final byte[] message)
    {
        echoes.publish(message);
    }

    @Override
    public double datagrams()
    {
        return GossipEngine.of(node).counter("packets-sent");
    }

    @Override
    public byte[] request(final byte[] request)
    {
        if (server == null)
        {
            server = node.member("node-1").orElseThrow();
        }
        return echo.request(server, request, TIMEOUT).join();
    }

    @Override
    public void close()
    {
        node.close();
    }
}
