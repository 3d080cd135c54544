package io.hearsay.internal.cache;

import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.BackPressureException;
import io.hearsay.ClearCause;
import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.HearsayFixture;
import io.hearsay.Topic;
import io.hearsay.cache.KeyFunction;
import io.hearsay.cache.NearCache;
import io.hearsay.cache.NearCacheStats;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.node.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests races and keys on real threads. The test kit checks the cache under network faults. */
class NearCacheTest extends HearsayFixture
{
    enum Region
    {
        EUROPE
    }

    record Key(Region region, Set<Integer> ids)
    {
    }

    /** An entity whose text includes a field that its equality ignores. */
    static final class Customer
    {
        private final long id;
        private final String name;

        Customer(final long id, final String name)
        {
            this.id = id;
            this.name = name;
        }

        @Override
        public boolean equals(final Object other)
        {
            return other instanceof Customer that && id == that.id;
        }

        @Override
        public int hashCode()
        {
            return Long.hashCode(id);
        }

        @Override
        public String toString()
        {
            return id + name;
        }
    }

    record Order(long id, String note)
    {
        @Override
        public boolean equals(final Object other)
        {
            return other instanceof Order that && id == that.id;
        }

        @Override
        public int hashCode()
        {
            return Long.hashCode(id);
        }
    }

    private static Hearsay synced(final Hearsay node)
    {
        assertTrue(node.state() == Hearsay.State.CREATED || node.awaitInitialSync(Duration.ofSeconds(30)));
        return node;
    }

    private static <K> NearCache<K, String> cache(final Hearsay node, final KeyFunction<?>... functions)
    {
        return NearCache.create(synced(node), "c", Caffeine.newBuilder(), functions);
    }

    @Test
    void shouldInvalidateOnlyTheGivenKeyOnOtherMembers()
    {
        List.of("a", "b").forEach(this::join);
        final NearCache<List<?>, String> a = cache(nodes.get(0));
        final NearCache<List<?>, String> b = cache(nodes.get(1));
        b.get(List.of(Region.EUROPE, 1), key -> "old");
        b.get(List.of(Region.EUROPE, 2), key -> "kept");

        get(a.putWritten(List.of(Region.EUROPE, 1), "new", a.stamp()));

        Await.until(() -> b.getIfPresent(List.of(Region.EUROPE, 1)) == null, "the invalidation");
        assertEquals("kept", b.getIfPresent(List.of(Region.EUROPE, 2)));
        assertEquals("new", a.getIfPresent(List.of(Region.EUROPE, 1)));
    }

    @Test
    void shouldIgnoreTheExtensionOfAnInvalidation()
    {
        List.of("a", "b").forEach(this::join);
        final NearCache<String, String> cache = cache(nodes.get(0));
        final Topic<byte[]> topic = synced(nodes.get(1)).topic("hearsay.cache.c", Codec.bytes());
        final CompletableFuture<byte[]> sent = new CompletableFuture<>();
        get(topic.subscribe(message -> sent.complete(message.value())).ready());
        get(cache.invalidate("k"));
        final byte[] extended = Arrays.copyOf(get(sent), 32);
        extended[0]++; // A cache ignores the messages that have its own ID.
        cache.get("k", key -> "old");
        cache.get("other", key -> "kept");

        get(topic.publish(extended));

        Await.until(() -> cache.getIfPresent("k") == null, "the invalidation");
        assertEquals("kept", cache.getIfPresent("other"));
    }

    @Test
    void shouldNeitherStoreNorShareALoadThatRacedWithAnInvalidation()
    {
        final NearCache<String, String> cache = cache(join("a"));
        final CompletableFuture<String> slow = CompletableFuture.supplyAsync(() -> cache.get("k", key -> block()));
        Await.until(() -> blocked.get() == 1, "the load");

        cache.invalidate("k");
        assertEquals("new", cache.get("k", key -> "new"));
        release.countDown();

        assertEquals("released", get(slow));
        assertEquals("new", cache.getIfPresent("k"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldShareANullResultButNotAFailure(final boolean isFailure) throws InterruptedException
    {
        final NearCache<String, String> cache = cache(join("a"));
        CompletableFuture.runAsync(() -> cache.get("k", key ->
        {
            block();
            return isFailure ? Optional.<String>empty().orElseThrow() : null;
        }));
        Await.until(() -> blocked.get() == 1, "the load");
        final Thread second = new Thread(() -> events.add("" + cache.get("k", key -> "own")));
        second.start();
        Await.until(() -> second.getState() == Thread.State.WAITING, "the second caller to wait for the load");

        release.countDown();

        assertEquals(isFailure ? "own" : "null", events.take());
    }

    @Test
    void shouldStoreNeitherOfTwoRacingWrites()
    {
        final NearCache<String, String> cache = cache(join("a"));
        final long stamp = cache.stamp();

        cache.putWritten("k", "second", stamp);
        cache.putWritten("k", "first", stamp);

        assertNull(cache.getIfPresent("k"));
    }

    @Test
    void shouldNotReturnTheValueOfAnotherKeyWithTheSameText()
    {
        final NearCache<Object, String> cache = cache(join("a"));
        cache.get(1, key -> "number");

        assertEquals("text", cache.get("1", key -> "text"));
    }

    @Test
    void shouldBypassTheCacheOnceTheNodeHasClosed()
    {
        final Hearsay node = build("a", context -> context);
        final NearCache<String, String> cache = cache(node);
        synced(node.start());
        assertEquals("running", cache.get("k", key -> "running"));

        node.close();

        assertNull(cache.getIfPresent("k"));
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRetryARejectedInvalidation(final boolean isWriterClosed)
    {
        final Hearsay a = join("a", this::freezable);
        final NearCache<String, String> writer = cache(a);
        final NearCache<String, String> reader = cache(join("b"));
        freeze();
        reader.get("k", key -> "old");
        assertTrue(IntStream.range(0, 1_000_000).anyMatch(i -> writer.invalidate("y").isDone()));
        assertFails(BackPressureException.class, writer.invalidate("k"));
        if (isWriterClosed)
        {
            writer.close();
        }
        release.countDown();

        Await.until(() -> reader.getIfPresent("k") == null, "the invalidation");
    }

    @Test
    void shouldDeriveTheSameFingerprintForEqualKeysInEveryJvm()
    {
        final Fingerprints fingerprints = new Fingerprints(key -> key, List.of(), type -> {});

        assertEquals(
            -9_006_216_712_480_414_694L,
            fingerprints.of(List.of("id", 17L, Region.EUROPE, Set.of(1, 2), new Date(7), 0.5)));
        assertEquals(
            fingerprints.of(new Key(Region.EUROPE, new TreeSet<>(Set.of(1, 2, 3)))),
            fingerprints.of(new Key(Region.EUROPE, new LinkedHashSet<>(List.of(3, 1, 2)))));
        assertEquals(fingerprints.of(URI.create("http://host")), fingerprints.of(URI.create("http://HOST")));
        assertNotEquals(
            fingerprints.of(new Key(Region.EUROPE, Set.of(1))), fingerprints.of(new Key(Region.EUROPE, Set.of(2))));
    }

    @Test
    void shouldInvalidateEveryEqualKeyWhateverItsText()
    {
        final NearCache<Object, String> a = cache(join("a"));
        final NearCache<Object, String> b = cache(join("b"));
        a.invalidate("Starts the stream, which may clear the other cache.");
        assertTrue(a.awaitInvalidations(Duration.ofSeconds(30)));
        for (final Function<String, Object> keys : List.<Function<String, Object>>of(
            name -> new Customer(7, name), name -> List.of(1, new Customer(7, name)), name -> new Order(7, name)))
        {
            Stream.of(a, b).forEach(cache -> cache.get(keys.apply("old name"), key -> "old"));
            b.get("other", key -> "kept");

            a.invalidate(keys.apply("new name"));

            assertTrue(a.awaitInvalidations(Duration.ofSeconds(30)));
            Stream.of(a, b).forEach(cache -> assertNull(cache.getIfPresent(keys.apply("old name"))));
            assertEquals("kept", b.getIfPresent("other"), b.stats()::toString);
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"true, true, 999, 0", "false, false, 0, 1", "true, false, 0, 0", "false, true, 0, 0"})
    void shouldKeepTheOtherKeysOfAClassOnlyIfBothMembersHaveAKeyFunction(
        final boolean hasWriterFunction, final boolean hasReaderFunction, final long size, final long ambiguousCount)
    {
        final KeyFunction<Customer> function = new KeyFunction<>(Customer.class, customer -> customer.id);
        final NearCache<Object, String> a = hasWriterFunction ? cache(join("a"), function) : cache(join("a"));
        final NearCache<Object, String> b = hasReaderFunction ? cache(join("b"), function) : cache(join("b"));
        a.invalidate("Starts the stream, which may clear the other cache.");
        assertTrue(a.awaitInvalidations(LONG));
        IntStream.range(0, 1_000).forEach(id -> b.get(List.of(new Customer(id, "old name")), key -> "old"));

        a.invalidate(List.of(new Customer(7, "new name")));

        assertTrue(a.awaitInvalidations(LONG));
        assertNull(b.getIfPresent(List.of(new Customer(7, "old name"))));
        assertEquals(size, b.stats().size());
        assertEquals(ambiguousCount, b.stats().clears().get(ClearCause.AMBIGUOUS_KEY));
    }

    @Test
    void shouldWarnOncePerClassWithoutAWorkingKeyFunction()
    {
        final Hearsay node = build("a", context -> context);
        final KeyFunction<Order> failing = new KeyFunction<>(Order.class, order -> order.note.length());
        for (final String name : List.of("first", "second"))
        {
            final NearCache<Object, String> cache = NearCache.create(node, name, Caffeine.newBuilder());
            Stream.of(new Key(Region.EUROPE, Set.of(1)), new Customer(1, ""), List.of(new Customer(2, ""), parent))
                .forEach(key -> cache.get(key, ignore -> "value"));
        }
        cache(node.start(), failing).invalidate(new Order(1, null));

        awaitError(Order.class.getName());
        assertEquals(3, errors.stream().filter(error -> error.getMessage().contains("KeyFunction")).count());
        assertThrows(IllegalArgumentException.class, () -> cache(node, failing, failing));
    }

    @Test
    void shouldNeverReadAnOldValueAfterAwaitingTheInvalidation()
    {
        final NearCache<Integer, String> a = cache(join("a"));
        final NearCache<Integer, String> b = cache(join("b"));
        join("without-caches");
        for (int i = 0; i < 200; i++)
        {
            b.get(1, key -> "old");
            a.invalidate(1);
            assertTrue(a.awaitInvalidations(Duration.ofSeconds(30)));
            assertNull(b.getIfPresent(1));
        }
    }

    @Test
    void shouldStoreALoadWhoseTransactionBeganAfterAnAwaitedInvalidation()
    {
        List.of("a", "b").forEach(this::join);
        final NearCache<Integer, String> a = cache(nodes.get(0));
        final NearCache<Integer, String> b = cache(nodes.get(1));
        for (int key = 0; key < 200; key++)
        {
            a.invalidate(key);
            assertTrue(a.awaitInvalidations(Duration.ofSeconds(30)));

            b.putLoaded(key, "new", InvalidatedCache.stamp(Node.of(nodes.get(1)).invalidations()));

            assertEquals("new", b.getIfPresent(key));
        }
    }

    @Test
    void shouldCountReadsPutsAndClears()
    {
        final NearCache<Integer, String> cache =
            NearCache.create(synced(join("a")), "c", Caffeine.newBuilder().recordStats());
        cache.get(1, key -> "one");
        cache.get(1, key -> "one");
        cache.invalidateAll();

        assertEquals(
            new NearCacheStats(1, 1, 0, 1, 0, 0, Map.of(
                ClearCause.INVALIDATION, 1L, ClearCause.GAP, 0L, ClearCause.MEMBER_FAILURE, 0L,
                ClearCause.LATE_CONTACT, 0L, ClearCause.AMBIGUOUS_KEY, 0L, ClearCause.DEPARTURE, 0L)),
            cache.stats());
    }

    @Test
    void shouldPassKeysAndValuesToAWeigher()
    {
        final NearCache<Integer, String> cache = NearCache.create(synced(join("a")), "c", Caffeine.newBuilder()
            .maximumWeight(10).weigher((key, value) ->
            {
                events.add(key.equals(1) + " " + value);
                return 1;
            }));

        cache.get(1, ignore -> "one");

        assertEquals("true one", events.peek());
    }
}
