package io.hearsay.perf.baselines;

import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The typed API of Hearsay with a cluster key, which makes it the only product that encrypts. */
final class TypedHearsayProduct implements Product
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final boolean isReceiver;
    private final Executor executor;
    private final Hearsay node;
    private final Topic<byte[]> topic;
    private final Topic<byte[]> echoes;
    private final Table<byte[]> table;
    private final Endpoint<byte[], byte[]> echo;
    private Member server;

    /** Returns a builder for a node with its own engine and the cluster's key. */
    static HearsayBuilder builder(final NodeSpec spec) throws IOException
    {
        return Hearsay.builder().option("hearsay.nodeName", "node-" + spec.index()).bind(NodeSpec.text(spec.address()))
            .option("hearsay.discovery", NodeSpec.text(spec.seed())).directory(spec.engineDirectory())
            .keyFile(spec.keyFile());
    }

    /** Starts a node. If the executor is null, the listeners run on the default threads. */
    TypedHearsayProduct(
        final NodeSpec spec, final HearsayBuilder builder, final Executor executor, final DeliveryHandler handler)
    {
        this.executor = executor;
        isReceiver = spec.isReceiver();
        node = builder.build();
        topic = node.topic("events", Codec.bytes());
        echoes = node.topic("echoes", Codec.bytes());
        table = node.table("values", Codec.bytes());
        echo = node.endpoint("echo", Codec.bytes(), Codec.bytes());
        if (isReceiver)
        {
            subscribe(topic, message -> handler.onMessage(spec.index(), message.value()));
            table.watch(change -> handler.onMessage(spec.index(), change.newValue()));
            echo.serveSync(Message::value);
        }
        else
        {
            subscribe(echoes, message -> handler.onMessage(spec.index(), message.value()));
        }
        if (!node.start().awaitMembers(spec.index() + 1, TIMEOUT))
        {
            throw new IllegalStateException("The node has not found the other nodes.");
        }
    }

    /** Uses only methods that earlier releases have too, so that those releases can serve as baselines. */
    private <T> void subscribe(final Topic<T> source, final Consumer<Message<T>> listener)
    {
        if (executor == null)
        {
            source.subscribe(listener);
        }
        else
        {
            source.subscribe(listener, executor);
        }
    }

    @Override
    public int memberCount()
    {
        return node.members().size();
    }

    @Override
    public void publish(final byte[] message)
    {
        topic.publish(message);
    }

    @Override
    public CompletableFuture<?> publishWithReceipt(final byte[] message)
    {
        return topic.publish(message);
    }

    @Override
    public void replay(final int count, final boolean isDurable)
    {
        final CompletableFuture<Void> end = new CompletableFuture<>();
        final int[] deliveredCount = new int[1];
        final SubscriptionOptions options = isDurable ?
            SubscriptionOptions.defaults().durable("reader") :
            SubscriptionOptions.defaults().historySince(Instant.EPOCH);
        final Consumer<Message<byte[]>> listener = message ->
        {
            if (++deliveredCount[0] == count)
            {
                end.complete(null);
            }
        };
        try (Subscription subscription = topic.subscribe(listener, options))
        {
            (count == 0 ? subscription.ready() : end).orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        }
    }

    @Override
    public SpringCaches openCaches(final String spec)
    {
        return SpringCaches.ofHearsay(node, spec);
    }

    @Override
    public Consumer<byte[]> openTopic(final String name, final Consumer<byte[]> listener)
    {
        return open(node.topic(name, Codec.bytes()), listener);
    }

    @Override
    public <T> Consumer<T> openJsonTopic(final String name, final Class<T> type, final Consumer<T> listener)
    {
        return open(node.topic(name, Codec.json(type)), listener);
    }

    private <T> Consumer<T> open(final Topic<T> opened, final Consumer<T> listener)
    {
        if (isReceiver)
        {
            subscribe(opened, message -> listener.accept(message.value()));
        }
        return opened::publish;
    }

    @Override
    public void put(final String key, final byte[] value)
    {
        table.put(key, value);
    }

    @Override
    public <V> ProductTable<?, V> openTable(final Codec<V> codec)
    {
        if (!node.awaitInitialSync(TIMEOUT))
        {
            throw new IllegalStateException("The node has not copied the tables within " + TIMEOUT + ".");
        }
        return new TypedTable<>(node.table("entries", codec));
    }

    @Override
    public long offHeapTableBytes()
    {
        return GossipEngine.of(node).counter("table-used");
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
    public CompletableFuture<byte[]> request(final byte[] request)
    {
        if (server == null)
        {
            server = node.member("node-1").orElseThrow();
        }
        return echo.request(server, request, TIMEOUT);
    }

    @Override
    public void close()
    {
        node.close();
    }
}
