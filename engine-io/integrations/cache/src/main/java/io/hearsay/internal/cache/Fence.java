package io.hearsay.internal.cache;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;

import com.github.benmanes.caffeine.cache.Cache;
import org.agrona.collections.Hashing;

/**
 * Makes all changes to a Caffeine cache, and keeps outdated values out of it. Every invalidation takes the next number
 * of a sequence, and a <em>stamp</em> is the number from before a value was obtained. There is one rule:
 * <p>
 * <b>A value is stored only if no invalidation of its key follows its stamp, except those by its own writer.</b>
 * <p>
 * An invalidation covers one key, all keys with a {@linkplain Fingerprints fingerprint}, or all keys. The history has a
 * fixed number of slots, so a collision can reject a current value, but never admits an outdated value. Storing and
 * invalidating hold the lock of the fingerprint's stripe, so a racing value is either rejected or removed. Thread-safe.
 */
final class Fence<K, V>
{
    /** The writer of loads and of remote invalidations. It differs from every writer, including itself. */
    static final long ANONYMOUS = 0;
    static final int STRIPES = 1_024;

    private static final int ALL_KEYS_SLOT = 2 * STRIPES;

    /** All caches share the sequence, so that one stamp covers a transaction that uses several. */
    private static final AtomicLong SEQUENCE = new AtomicLong();

    private final Cache<K, V> entries;
    private final AtomicReferenceArray<Stripe<K>> stripes = new AtomicReferenceArray<>(STRIPES);
    /** Has the slots of the fingerprints, then those of the keys' hash codes, and then the slot of all keys. */
    private final AtomicReferenceArray<Mark> history =
        new AtomicReferenceArray<>(Collections.nCopies(ALL_KEYS_SLOT + 1, Mark.NONE).toArray(Mark[]::new));
    private final LongAdder putCount = new LongAdder();
    private volatile boolean isClosed;

    /** The number and writer of the latest invalidation in a slot, and the latest number of any other writer. */
    private record Mark(long latest, long writer, long latestOfOthers)
    {
        static final Mark NONE = new Mark(0, ANONYMOUS, 0);

        long latestExcept(final long excepted)
        {
            return excepted == writer && excepted != ANONYMOUS ? latestOfOthers : latest;
        }
    }

    /** The keys whose fingerprints select one lock. That lock guards all fields. */
    private static final class Stripe<K>
    {
        /** The fingerprint of every cached key, and of some keys that Caffeine has evicted. */
        private final Map<K, Long> keys = new HashMap<>();
        private int pruningSize;
    }

    Fence(final Cache<K, V> entries)
    {
        this.entries = entries;
        mark(ALL_KEYS_SLOT, ANONYMOUS); // The invalidations from before the cache existed are unknown.
    }

    static long stamp()
    {
        return SEQUENCE.get();
    }

    boolean admits(final K key, final long fingerprint, final long stamp, final long writer)
    {
        return !isClosed &&
            stamp >= history.get(keySlot(key)).latestExcept(writer) &&
            stamp >= history.get(fingerprintSlot(fingerprint)).latestExcept(writer) &&
            stamp >= history.get(ALL_KEYS_SLOT).latestExcept(writer);
    }

    /** Stores a value if the rule admits it, and returns true if it did. */
    boolean put(final K key, final long fingerprint, final V value, final long stamp, final long writer)
    {
        final Stripe<K> stripe = stripe(fingerprint);
        synchronized (stripe)
        {
            if (!admits(key, fingerprint, stamp, writer))
            {
                return false;
            }
            if (stripe.keys.size() >= stripe.pruningSize)
            {
                stripe.keys.keySet().removeIf(other -> !entries.asMap().containsKey(other));
                stripe.pruningSize = 2 * stripe.keys.size() + 2;
            }
            entries.put(key, value);
            stripe.keys.put(key, fingerprint);
            putCount.increment();
            return true;
        }
    }

    /** Returns the value of a key if it has one. Otherwise, works like {@link #put} and returns null. */
    V putIfAbsent(final K key, final long fingerprint, final V value, final long stamp, final long writer)
    {
        synchronized (stripe(fingerprint))
        {
            final V previous = entries.policy().getIfPresentQuietly(key);
            if (previous == null)
            {
                put(key, fingerprint, value, stamp, writer);
            }
            return previous;
        }
    }

    /** Invalidates a key, and replaces its value if the new value is not null and the rule admits it. */
    void write(final K key, final long fingerprint, final V value, final long stamp, final long writer)
    {
        final Stripe<K> stripe = stripe(fingerprint);
        synchronized (stripe)
        {
            if (value == null || !put(key, fingerprint, value, stamp, writer))
            {
                remove(stripe, key);
            }
            mark(keySlot(key), writer);
        }
    }

    /** Invalidates all keys with a fingerprint, and returns the number of entries that it has removed. */
    int invalidate(final long fingerprint)
    {
        final Stripe<K> stripe = stripe(fingerprint);
        synchronized (stripe)
        {
            mark(fingerprintSlot(fingerprint), ANONYMOUS);
            return removeIf(stripe, other -> other == fingerprint);
        }
    }

    /** Invalidates all keys. Taking each lock waits for the puts that have not seen the mark. */
    void clear(final long writer)
    {
        mark(ALL_KEYS_SLOT, writer);
        for (int i = 0; i < STRIPES; i++)
        {
            final Stripe<K> stripe = stripes.get(i);
            if (stripe != null)
            {
                removeIf(stripe, fingerprint -> true);
            }
        }
        entries.invalidateAll();
    }

    /** Removes all values, and admits no more. */
    void close()
    {
        isClosed = true;
        clear(ANONYMOUS);
    }

    boolean isClosed()
    {
        return isClosed;
    }

    long putCount()
    {
        return putCount.sum();
    }

    private void mark(final int slot, final long writer)
    {
        history.updateAndGet(slot, mark -> new Mark(SEQUENCE.incrementAndGet(), writer, mark.latestExcept(writer)));
    }

    private int removeIf(final Stripe<K> stripe, final LongPredicate filter)
    {
        synchronized (stripe)
        {
            final List<K> keys = stripe.keys.entrySet().stream()
                .filter(entry -> filter.test(entry.getValue())).map(Map.Entry::getKey).toList();
            int count = 0;
            for (final K key : keys)
            {
                count += remove(stripe, key) ? 1 : 0;
            }
            return count;
        }
    }

    private boolean remove(final Stripe<K> stripe, final K key)
    {
        stripe.keys.remove(key);
        return entries.asMap().remove(key) != null;
    }

    private Stripe<K> stripe(final long fingerprint)
    {
        final int index = fingerprintSlot(fingerprint);
        final Stripe<K> stripe = stripes.get(index);
        if (stripe != null)
        {
            return stripe;
        }
        return stripes.updateAndGet(index, other -> other == null ? new Stripe<>() : other);
    }

    private static int fingerprintSlot(final long fingerprint)
    {
        return (int)fingerprint & STRIPES - 1;
    }

    private static int keySlot(final Object key)
    {
        return STRIPES + Hashing.hash(key.hashCode(), STRIPES - 1);
    }
}
