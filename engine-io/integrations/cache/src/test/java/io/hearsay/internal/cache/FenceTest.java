package io.hearsay.internal.cache;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compares the fence with a model that keeps every invalidation in a list, and has neither slots nor locks. */
class FenceTest
{
    private static final int KEY_COUNT = 6;

    private record Invalidation(IntPredicate keys, long writer)
    {
    }

    /** A stamp, and the length of the model's history at the same moment. */
    private record Moment(long stamp, int position)
    {
    }

    private record Key(int id, int hash, long fingerprint)
    {
        @Override
        public boolean equals(final Object other)
        {
            return other instanceof Key that && id == that.id;
        }

        @Override
        public int hashCode()
        {
            return hash;
        }
    }

    private static final class Model
    {
        private final List<Invalidation> history = new ArrayList<>();
        private final Map<Key, Integer> values = new HashMap<>();

        boolean admits(final Key key, final Moment moment, final long writer)
        {
            return history.stream().skip(moment.position).filter(each -> each.keys.test(key.id))
                .allMatch(each -> each.writer == writer && writer != Fence.ANONYMOUS);
        }

        void invalidate(final IntPredicate keys, final long writer)
        {
            history.add(new Invalidation(keys, writer));
            values.keySet().removeIf(key -> keys.test(key.id));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldMatchTheModelExceptThatCollisionsRejectMore(final boolean hasCollisions)
    {
        for (int seed = 0; seed < 200; seed++)
        {
            compare(seed, hasCollisions);
        }
    }

    private static void compare(final int seed, final boolean hasCollisions)
    {
        final Random random = new Random(seed);
        final Cache<Key, Integer> entries = Caffeine.newBuilder().build();
        final Fence<Key, Integer> fence = new Fence<>(entries);
        final Model model = new Model();
        final List<Moment> moments = new ArrayList<>();
        for (int step = 0; step < 200; step++)
        {
            final String context = "seed " + seed + ", step " + step;
            moments.add(new Moment(Fence.stamp(), model.history.size()));
            final Moment moment = moments.get(Math.max(0, step - random.nextInt(12)));
            final int id = random.nextInt(KEY_COUNT);
            final Key key = hasCollisions ? new Key(id, id % 2, id / 2L * Fence.STRIPES) : new Key(id, id, id / 2);
            final long writer = random.nextInt(3);
            final boolean isAdmitted = fence.admits(key, key.fingerprint, moment.stamp, writer);
            assertTrue(isAdmitted == model.admits(key, moment, writer) || hasCollisions && !isAdmitted, context);

            final Integer admitted = isAdmitted ? step : null;
            switch (random.nextInt(12))
            {
                case 0 ->
                {
                    fence.clear(writer);
                    model.invalidate(other -> true, writer);
                }
                case 1 ->
                {
                    final int size = model.values.size();
                    model.invalidate(other -> other / 2 == id / 2, Fence.ANONYMOUS);
                    assertEquals(size - model.values.size(), fence.invalidate(key.fingerprint), context);
                }
                case 2, 3, 4, 5 ->
                {
                    final boolean hasValue = random.nextBoolean();
                    fence.write(key, key.fingerprint, hasValue ? step : null, moment.stamp, writer);
                    model.invalidate(other -> other == id, writer);
                    model.values.computeIfAbsent(key, ignore -> hasValue ? admitted : null);
                }
                case 6 ->
                {
                    final Integer previous = fence.putIfAbsent(key, key.fingerprint, step, moment.stamp, writer);
                    assertEquals(model.values.get(key), previous, context);
                    model.values.computeIfAbsent(key, ignore -> admitted);
                }
                case 7 -> List.of(entries.asMap(), model.values).forEach(map -> map.remove(key)); // An expiry.
                default ->
                {
                    fence.put(key, key.fingerprint, step, moment.stamp, writer);
                    model.values.compute(key, (ignore, old) -> isAdmitted ? admitted : old);
                }
            }
            assertEquals(model.values, entries.asMap(), context);
        }
    }

    /** The weigher runs after the value was admitted and before it is visible. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void shouldRemoveAValueThatIsInvalidatedWhileItIsBeingStored(final int kind) throws InterruptedException
    {
        final AtomicReference<Thread> racer = new AtomicReference<>();
        final Cache<Integer, Integer> entries = Caffeine.newBuilder().maximumWeight(10).weigher((key, value) ->
        {
            racer.get().start();
            Await.until(() -> racer.get().getState() != Thread.State.RUNNABLE, "the invalidation to block or finish");
            return 1;
        }).build();
        final Fence<Integer, Integer> fence = new Fence<>(entries);
        final List<Runnable> invalidations =
            List.of(() -> fence.write(1, 1, null, 0, 1), () -> fence.invalidate(1), () -> fence.clear(1), fence::close);
        racer.set(new Thread(invalidations.get(kind)));

        assertTrue(fence.put(1, 1, 1, Fence.stamp(), Fence.ANONYMOUS));
        racer.get().join();

        assertEquals(Map.of(), entries.asMap());
    }

    @Test
    void shouldAdmitNothingFromBeforeItsCreationOrAfterItIsClosed()
    {
        final long stamp = Fence.stamp();
        final Fence<Integer, Integer> fence = new Fence<>(Caffeine.newBuilder().build());

        assertFalse(fence.admits(1, 1, stamp, 1));
        fence.close();
        assertFalse(fence.admits(1, 1, Fence.stamp(), 1));
    }
}
