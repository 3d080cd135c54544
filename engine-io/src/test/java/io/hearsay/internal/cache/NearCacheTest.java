package io.hearsay.internal.cache;

import java.net.URI;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.BackPressureException;
import io.hearsay.Hearsay;
import io.hearsay.HearsayFixture;
import io.hearsay.cache.NearCache;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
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

    record Key(Region region, Set<Integer> ids, int[] path)
    {
    }

    private static <K> NearCache<K, String> cache(final Hearsay node)
    {
        return NearCache.create(node, "c", Caffeine.newBuilder());
    }

    @Test
    void shouldInvalidateOnlyTheGivenKeyOnOtherMembers()
    {
        List.of("a", "b").forEach(this::join); // A later join would clear the first cache.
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
    void shouldBypassTheCacheUnlessTheNodeIsRunning()
    {
        final Hearsay node = build("a", context -> context);
        final NearCache<String, String> cache = cache(node);
        cache.get("k", key -> "before");
        node.start();
        assertEquals("running", cache.get("k", key -> "running"));

        node.close();

        assertNull(cache.getIfPresent("k"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldClearAllMembersAfterARejectedInvalidation(final boolean isWriterClosed)
    {
        final Hearsay a = join("a", this::freezable);
        final NearCache<String, String> writer = cache(a);
        final NearCache<String, String> reader = cache(join("b"));
        freeze();
        reader.get("k", key -> "old");
        Stream.of("x".repeat(1_000), "y").forEach(key ->
            assertTrue(IntStream.range(0, 100_000).anyMatch(i -> writer.invalidate(key).isDone())));

        assertFails(BackPressureException.class, writer.invalidate("k"));
        if (isWriterClosed)
        {
            writer.close();
        }
        release.countDown();

        Await.until(() -> reader.getIfPresent("k") == null, "the clear");
    }

    @Test
    void shouldDeriveTheSameTextForEqualKeysInEveryJvm()
    {
        assertEquals("Key[EUROPE,[1,2,3],[4,5]]", KeyText.of(new Key(Region.EUROPE, Set.of(3, 1, 2), new int[]{4, 5})));
        assertEquals("[a=[7],b=[]]", KeyText.of(Map.of("b", Optional.empty(), "a", Optional.of(new Date(7)))));
        assertEquals("[1,2]=http://host", KeyText.of(Map.entry(Set.of(2, 1), URI.create("http://HOST"))));
        assertThrows(IllegalArgumentException.class, () -> KeyText.of(List.of(new Object())));
    }

    @Test
    void shouldPassKeysAndValuesToAWeigher()
    {
        final NearCache<Integer, String> cache = NearCache.create(join("a"), "c", Caffeine.newBuilder()
            .maximumWeight(10).weigher((text, entry) ->
            {
                events.add(((Map.Entry<?, ?>)entry).getKey().equals(1) + " " + ((Map.Entry<?, ?>)entry).getValue());
                return 1;
            }));

        cache.get(1, key -> "one");

        assertEquals("true one", events.peek());
    }
}
