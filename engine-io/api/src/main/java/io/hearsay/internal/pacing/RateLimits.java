package io.hearsay.internal.pacing;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.engine.TopicName;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rates to which slow listeners limit one client, and the members for which that client has waited. A message
 * must pass the token bucket of every rate that covers its topic. A rate lapses unless it is rewritten, so a stale
 * entry is harmless. Thread-safe.
 */
@NullMarked
public final class RateLimits
{
    /** The destination of a broadcast, and the result if no member is awaited. No node has this ID. */
    public static final long NO_NODE = 0;

    /** The bytes that a rate charges for each message in addition to its payload. */
    public static final int MESSAGE_OVERHEAD = 128;
    public static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long LIFETIME_NS = 3 * REFRESH_NS;
    private static final long REPORT_AFTER_NS = TimeUnit.SECONDS.toNanos(3);

    @GuardedBy("this")
    private final Map<String, Limit> limits = new LinkedHashMap<>();

    /** The limits of single topics by topic number, and those of prefixes and groups. */
    @GuardedBy("this")
    private final Int2ObjectHashMap<List<Limit>> narrow = new Int2ObjectHashMap<>();
    @GuardedBy("this")
    private final List<Limit> wide = new ArrayList<>();

    /** The topics of the groups, which outlive a group's rate. */
    @GuardedBy("this")
    private final Map<String, Group> groups = new HashMap<>();

    /** The limits of the message that is being examined, and their members. */
    @GuardedBy("this")
    private final List<Limit> matched = new ArrayList<>();
    @GuardedBy("this")
    private final LongHashSet matchedIds = new LongHashSet();
    @GuardedBy("this")
    private final Long2ObjectHashMap<Delay> delays = new Long2ObjectHashMap<>();
    private volatile boolean hasLimits;
    private volatile boolean hasDelays;
    private volatile long latestAwaitedId;

    /** The number of members whose slow listeners do not limit a topic's broadcasts. */
    private volatile long toleratedCount;

    /**
     * A member for which messages have been waiting for seconds.
     *
     * @param topic the number of a topic that has waited, or 0 if the member limits a prefix or a group.
     */
    public record Awaited(long nodeId, int topic)
    {
    }

    /** A slow listener for which this client's broadcasts have not slowed down for seconds. */
    public record Ignored(long nodeId, String topics)
    {
    }

    private static final class Limit
    {
        final long nodeId;
        final String key;
        final @Nullable TopicSelector selector;

        /** The number of the only topic, or 0. */
        final int topic;

        /** Busy broadcasts would starve the one-way messages in a common bucket. */
        final TokenBucket broadcasts;
        final TokenBucket oneWay;
        final long createdNs;
        long receivedNs;
        boolean isIgnored;

        /** The position in its list. */
        int index;

        Limit(final RateKey key, final long nowNs)
        {
            nodeId = key.nodeId();
            this.key = key.limitKey();
            selector = key.selector();
            final TopicName name = selector == null ? null : selector.name();
            topic = name == null ? 0 : name.number();
            broadcasts = new TokenBucket(nowNs);
            oneWay = new TokenBucket(nowNs);
            createdNs = nowNs;
        }

        TokenBucket bucket(final long destination)
        {
            return destination == NO_NODE ? broadcasts : oneWay;
        }
    }

    private static final class Group
    {
        final Set<String> keys = new HashSet<>();

        /** Two keys list a topic while one replaces the other. */
        final Int2IntCounterMap keyCountByTopic = new Int2IntCounterMap(0);
    }

    /** The period in which messages have waited for one member. It spans the limits that come and go meanwhile. */
    private static final class Delay
    {
        final long firstNs;
        long lastNs;
        int topic;
        long topicNs;

        Delay(final int topic, final long nowNs)
        {
            this.topic = topic;
            firstNs = nowNs;
            topicNs = nowNs;
        }
    }

    /** Returns false if no message has to wait, in which case the other methods need not be called. */
    public boolean hasLimits()
    {
        return hasLimits;
    }

    /** Applies an entry of the table of rates, and ignores it if it is malformed. */
    public synchronized void onPut(final String text, final long bytesPerSecond, final long nowNs)
    {
        final RateKey key = RateKey.parse(text);
        if (key == null || key.nodeId() == NO_NODE)
        {
            return;
        }

        if (key.topics().length > 0)
        {
            final Group group = groups.computeIfAbsent(key.limitKey(), ignore -> new Group());
            if (group.keys.add(text))
            {
                count(group, key.topics(), 1);
            }
            return;
        }

        Limit limit = limits.get(text);
        if (limit == null)
        {
            limit = new Limit(key, nowNs);
            final List<Limit> list =
                limit.topic == 0 ? wide : narrow.computeIfAbsent(limit.topic, (int ignore) -> new ArrayList<>(1));
            limit.index = list.size();
            list.add(limit);
            limits.put(text, limit);
            hasLimits = true;
        }
        limit.receivedNs = nowNs;
        limit.broadcasts.rate(Math.max(0, bytesPerSecond), nowNs);
        limit.oneWay.rate(Math.max(0, bytesPerSecond), nowNs);
    }

    public synchronized void onRemove(final String text)
    {
        final Limit limit = limits.remove(text);
        if (limit != null)
        {
            final List<Limit> list = limit.topic == 0 ? wide : narrow.getOrDefault(limit.topic, List.of());
            final Limit last = list.remove(list.size() - 1);
            if (last != limit)
            {
                last.index = limit.index;
                list.set(last.index, last);
            }
            if (list.isEmpty())
            {
                narrow.remove(limit.topic);
            }
            hasLimits = !limits.isEmpty();
            return;
        }

        final RateKey key = RateKey.parse(text);
        final Group group = key == null ? null : groups.get(key.limitKey());
        if (key != null && group != null && group.keys.remove(text))
        {
            count(group, key.topics(), -1);
            if (group.keys.isEmpty())
            {
                groups.remove(key.limitKey());
            }
        }
    }

    private static void count(final Group group, final int[] topics, final int delta)
    {
        for (final int topic : topics)
        {
            group.keyCountByTopic.addAndGet(topic, delta);
        }
    }

    /** Removes the rates that have not been rewritten in time, and ends the delays that have not recurred. */
    public void expire(final long nowNs)
    {
        if (hasLimits || hasDelays)
        {
            synchronized (this)
            {
                limits.values().stream().filter(limit -> nowNs - limit.receivedNs >= LIFETIME_NS).toList()
                    .forEach(limit -> onRemove(limit.key));
                final Set<Long> slowIds = slowIds();
                delays.entrySet().removeIf(delay -> nowNs - delay.getValue().lastNs >=
                    (slowIds.contains(delay.getKey()) ? REPORT_AFTER_NS : REFRESH_NS));
                hasDelays = !delays.isEmpty();
            }
        }
    }

    /** Returns the IDs of the members that have a rate. */
    public synchronized Set<Long> slowIds()
    {
        return limits.values().stream().map(limit -> limit.nodeId).collect(Collectors.toSet());
    }

    /** Sets the number of members whose slow listeners do not limit a topic's broadcasts. */
    public void toleratedCount(final long count)
    {
        toleratedCount = count;
    }

    /**
     * Returns the member for which a message must wait the longest, or {@link #NO_NODE} if it may be sent.
     *
     * @param buffer is null if the payload has yet to be written, in which case any prefix may match.
     */
    public synchronized long awaitedMember(
        final long destination,
        final int topic,
        final @Nullable DirectBuffer buffer,
        final int offset,
        final int length,
        final long nowNs)
    {
        if (!match(destination, topic, buffer, offset, length))
        {
            return NO_NODE;
        }

        Limit slowest = null;
        double maxSeconds = 0;
        for (int i = 0; i < matched.size(); i++)
        {
            final double seconds = matched.get(i).bucket(destination).waitSeconds(nowNs);
            if (seconds > maxSeconds)
            {
                maxSeconds = seconds;
                slowest = matched.get(i);
            }
        }
        if (slowest == null)
        {
            return NO_NODE;
        }

        onDelayed(slowest, nowNs);
        return slowest.nodeId;
    }

    /** Charges an accepted message to its rates. */
    public synchronized void onAccepted(
        final long destination, final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean applies = match(destination, topic, buffer, offset, length);
        for (int i = 0; i < matched.size(); i++)
        {
            if (applies)
            {
                matched.get(i).bucket(destination).take(MESSAGE_OVERHEAD + length);
            }
            if (destination == NO_NODE)
            {
                matched.get(i).isIgnored = !applies;
            }
        }
    }

    /** Returns true if broadcasts like this one do not slow down, because only a minority has slow listeners. */
    public synchronized boolean isIgnored(final int topic, final DirectBuffer payload)
    {
        return !match(NO_NODE, topic, payload, 0, payload.capacity());
    }

    /** Returns one listener of each member that has been slow for seconds, and that the latest broadcast ignored. */
    public synchronized Collection<Ignored> ignored(final long nowNs)
    {
        final Map<Long, Ignored> byMember = new LinkedHashMap<>();
        for (final Limit limit : limits.values())
        {
            if (limit.isIgnored && nowNs - limit.createdNs >= REPORT_AFTER_NS)
            {
                byMember.computeIfAbsent(
                    limit.nodeId, id -> new Ignored(id, Objects.toString(limit.selector, "its many topics")));
            }
        }
        return byMember.values();
    }

    /** Returns the member that has delayed messages for the longest time, or null if none has done so for seconds. */
    public @Nullable Awaited awaited()
    {
        if (!hasDelays)
        {
            return null;
        }

        synchronized (this)
        {
            Awaited result = null;
            long firstNs = 0;
            for (final Map.Entry<Long, Delay> entry : delays.entrySet())
            {
                final Delay delay = entry.getValue();
                if (delay.lastNs - delay.firstNs >= REPORT_AFTER_NS && (result == null || delay.firstNs - firstNs < 0))
                {
                    result = new Awaited(entry.getKey(), delay.topic);
                    firstNs = delay.firstNs;
                }
            }
            return result;
        }
    }

    /** Returns the member for which a message has waited most recently. */
    public long latestAwaitedId()
    {
        return latestAwaitedId;
    }

    /** Collects the limits of a message, and returns false if they do not apply. */
    @GuardedBy("this")
    private boolean match(
        final long destination,
        final int topic,
        final @Nullable DirectBuffer buffer,
        final int offset,
        final int length)
    {
        matched.clear();
        collect(narrow.getOrDefault(topic, List.of()), destination, topic, buffer, offset, length);
        collect(wide, destination, topic, buffer, offset, length);
        final long tolerated = toleratedCount;
        if (destination != NO_NODE || tolerated == 0)
        {
            return true;
        }

        matchedIds.clear();
        for (int i = 0; i < matched.size(); i++)
        {
            matchedIds.add(matched.get(i).nodeId);
        }
        return matchedIds.size() > tolerated;
    }

    @GuardedBy("this")
    private void collect(
        final List<Limit> candidates,
        final long destination,
        final int topic,
        final @Nullable DirectBuffer buffer,
        final int offset,
        final int length)
    {
        for (int i = 0; i < candidates.size(); i++)
        {
            final Limit limit = candidates.get(i);
            final boolean isCovered;
            if (limit.selector == null)
            {
                final Group group = groups.get(limit.key);
                isCovered = group != null && group.keyCountByTopic.containsKey(topic);
            }
            else
            {
                isCovered = buffer == null || limit.selector.matches(topic, buffer, offset, length);
            }
            if (isCovered && (destination == NO_NODE || destination == limit.nodeId))
            {
                matched.add(limit);
            }
        }
    }

    @GuardedBy("this")
    private void onDelayed(final Limit limit, final long nowNs)
    {
        Delay delay = delays.get(limit.nodeId);
        if (delay == null)
        {
            delay = new Delay(limit.topic, nowNs);
            delays.put(limit.nodeId, delay);
            hasDelays = true;
        }
        // The named topic remains for as long as it keeps waiting, so that the report does not flap.
        if (delay.topic == limit.topic || nowNs - delay.topicNs >= REPORT_AFTER_NS)
        {
            delay.topic = limit.topic;
            delay.topicNs = nowNs;
        }
        delay.lastNs = nowNs;
        latestAwaitedId = limit.nodeId;
    }
}
