package io.hearsay.system.api;

import java.io.InputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Codec;
import io.hearsay.GenericType;
import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.cache.KeyFunction;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.History;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.TopicName;
import io.hearsay.system.api.PublicApi.Call;
import io.hearsay.test.TestCluster;
import org.agrona.concurrent.UnsafeBuffer;

/** Holds a running node with one object of each public type, and supplies valid arguments for any call. */
final class Samples
{
    final Hearsay node;
    final GossipClient client;
    private final List<Object> objects = new ArrayList<>();

    Samples(final TestCluster cluster)
    {
        final Path disk = cluster.disk("a");
        node = cluster.start("a", () ->
            Hearsay.builder().journal(disk.resolve("journal")).errorHandler(_ -> {}).build().start());
        node.awaitInitialSync(Duration.ofMinutes(1));
        final GossipEngine engine = GossipEngine.of(node);
        client = engine.newClient();
        objects.addAll(List.of(
            "a", Map.of("k", "v"), List.of(), Optional.empty(), Duration.ofSeconds(1), Instant.EPOCH,
            disk, String.class, InputStream.nullInputStream(), LongStream.of(1), new UnsafeBuffer(new byte[64]),
            Caffeine.newBuilder(), new KeyFunction<>(String.class, key -> key), new Text(), Codec.text(),
            SubscriptionOptions.defaults(), Hearsay.builder(), new GossipEngine.Context(), new ClientContext(),
            History.inMemory(), TopicName.of("a"), MessageHeader.of(1, 1, 1), cluster, node, node.self(),
            node.topic("a"), node.topicsWithPrefix("a"), node.table("a"), node.endpoint("a"), node.role("a"),
            node.files("a", disk.resolve("files")), node.counters("a", Duration.ofSeconds(1)),
            NearCache.create(node, "a", Caffeine.newBuilder()), engine, client, client.table("a"), client.newClaim()));
    }

    private static final class Text extends GenericType<String>
    {
    }

    private <T> Optional<T> find(final Class<T> type)
    {
        return objects.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /** Returns the object on which a method is called, or null for a static method or a constructor. */
    Object target(final Call call)
    {
        return call.needsTarget() ?
            find(call.owner()).orElseThrow(() -> new AssertionError("Add a sample for " + call + ".")) : null;
    }

    Object[] arguments(final Call call)
    {
        final Class<?>[] types = call.executable().getParameterTypes();
        return IntStream.range(0, types.length).mapToObj(i -> argument(types[i], call.names().get(i))).toArray();
    }

    private Object argument(final Class<?> type, final String name)
    {
        if (type.isArray())
        {
            return Array.newInstance(type.getComponentType(), 0);
        }
        if (type == String.class && name.equals("key"))
        {
            return "hearsay.zone"; // Is valid for an option and for a table.
        }
        if (type == int.class)
        {
            return name.equals("flags") ? GossipClient.RELIABLE : 1;
        }
        if (type == long.class)
        {
            return 1L;
        }
        if (type == double.class)
        {
            return 0.5;
        }
        if (type.isEnum())
        {
            return type == TimeUnit.class ? TimeUnit.SECONDS : type.getEnumConstants()[0];
        }
        if (type.isPrimitive())
        {
            return Array.get(Array.newInstance(type, 1), 0);
        }
        return find(type).map(Object.class::cast).orElseGet(() -> inert(type));
    }

    /** Returns an object that does nothing. The only class without a sample is that of an optional argument. */
    private static Object inert(final Class<?> type)
    {
        return type.isInterface() ?
            Proxy.newProxyInstance(Samples.class.getClassLoader(), new Class<?>[]{type}, (_, _, _) -> null) : null;
    }
}
