package io.hearsay.internal.node.topic;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the subscriptions of a message. Adding or removing a subscription takes constant time, and a search takes one
 * lookup for the name and one for each distinct length of the prefixes. Thread-safe.
 */
@NullMarked
final class SubscriptionIndex
{
    private final Map<Integer, Bucket> byNumber = new ConcurrentHashMap<>();
    private final Map<Long, Bucket> byPrefix = new ConcurrentHashMap<>();
    @GuardedBy("this")
    private final Map<Integer, Integer> countByPrefixLength = new TreeMap<>();
    private volatile int[] prefixLengths = {};

    /** The subscriptions of one hash. The list is rebuilt by its next reader, who iterates over it anyway. */
    private static final class Bucket
    {
        @GuardedBy("this")
        private final Set<TopicSubscription> subscriptions = new LinkedHashSet<>(2);
        private volatile @Nullable List<TopicSubscription> snapshot;

        synchronized void add(final TopicSubscription subscription)
        {
            subscriptions.add(subscription);
            snapshot = null;
        }

        /** Returns null if the bucket is empty now. */
        synchronized @Nullable Bucket without(final TopicSubscription subscription)
        {
            subscriptions.remove(subscription);
            snapshot = null;
            return subscriptions.isEmpty() ? null : this;
        }

        List<TopicSubscription> list()
        {
            final List<TopicSubscription> list = snapshot;
            return list == null ? rebuild() : list;
        }

        private synchronized List<TopicSubscription> rebuild()
        {
            final List<TopicSubscription> list = List.copyOf(subscriptions);
            snapshot = list;
            return list;
        }
    }

    synchronized void add(final TopicSubscription subscription)
    {
        final TopicName name = subscription.selector.name();
        if (name != null)
        {
            byNumber.computeIfAbsent(name.number(), ignore -> new Bucket()).add(subscription);
        }
        else
        {
            byPrefix.computeIfAbsent(countPrefix(subscription, 1), ignore -> new Bucket()).add(subscription);
        }
    }

    synchronized void remove(final TopicSubscription subscription)
    {
        final TopicName name = subscription.selector.name();
        if (name != null)
        {
            byNumber.computeIfPresent(name.number(), (ignore, bucket) -> bucket.without(subscription));
        }
        else
        {
            byPrefix.computeIfPresent(countPrefix(subscription, -1), (ignore, bucket) -> bucket.without(subscription));
        }
    }

    /** Changes the number of prefixes that have the length of a subscription's prefix, and returns its key. */
    @GuardedBy("this")
    private long countPrefix(final TopicSubscription subscription, final int delta)
    {
        final byte[] prefix = subscription.selector.text().getBytes(StandardCharsets.UTF_8);
        countByPrefixLength.merge(prefix.length, delta, (count, change) -> count + change == 0 ? null : count + change);
        if (countByPrefixLength.size() != prefixLengths.length)
        {
            prefixLengths = countByPrefixLength.keySet().stream().mapToInt(Integer::intValue).toArray();
        }
        return keyOf(new UnsafeBuffer(prefix), 0, prefix.length);
    }

    private static long keyOf(final DirectBuffer buffer, final int offset, final int length)
    {
        return (long)length << Integer.SIZE | TopicPrefix.number(buffer, offset, length);
    }

    /** Returns the subscriptions whose hash matches a message. The caller must compare their selectors. */
    List<TopicSubscription> find(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final Bucket exact = byNumber.get(topic);
        List<TopicSubscription> found = exact == null ? List.of() : exact.list();
        for (final int prefixLength : prefixLengths)
        {
            if (prefixLength > TopicPrefix.nameLength(topic, buffer, offset, length))
            {
                break;
            }

            final int name = offset + TopicPrefix.nameOffset(buffer, offset, length);
            final Bucket bucket = byPrefix.get(keyOf(buffer, name, prefixLength));
            if (bucket != null && found.isEmpty())
            {
                found = bucket.list();
            }
            else if (bucket != null)
            {
                found = new ArrayList<>(found);
                found.addAll(bucket.list());
            }
        }
        return found;
    }

    void forEach(final Consumer<TopicSubscription> action)
    {
        byNumber.values().forEach(bucket -> bucket.list().forEach(action));
        byPrefix.values().forEach(bucket -> bucket.list().forEach(action));
    }

    void clear()
    {
        byNumber.clear();
        byPrefix.clear();
    }
}
