package io.hearsay.internal.node.cache;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Schedules the clears that follow a node's departure with an open cache. Its application may still change the source,
 * but can no longer invalidate. Departures within one delay share a second clear. Only the {@code Conductor} thread may
 * use an instance.
 * <p>
 * The departing node publishes a notice on the cache's topic. Version 1.0 reads it as the invalidation of a key that
 * does not exist. The field lengths are in bytes:
 * <pre>
 *  name prefix  0 (8)  marker (8)  scheme (4)  0 (1)      big-endian
 * </pre>
 */
@NullMarked
final class DepartureClears
{
    /** Stands for every cache once too many have a schedule. */
    static final TopicName ALL_CACHES = TopicName.of(TopicPrefix.CACHE_PREFIX);

    /** The time that Kubernetes and Spring Boot give a stopping application by default. */
    private static final long DELAY_NS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_SCHEDULES = 4_096;

    /** The ASCII bytes of "DEPARTED". */
    private static final long MARKER = 0x4445_5041_5254_4544L;
    private static final int MARKER_OFFSET = Long.BYTES;
    private static final int SCHEME_OFFSET = MARKER_OFFSET + Long.BYTES;
    private static final int NOTICE_LENGTH = SCHEME_OFFSET + Integer.BYTES + Byte.BYTES;

    private final Map<TopicName, Schedule> schedules = new HashMap<>();

    /** The times at which the earliest and the latest departure require a clear. */
    private record Schedule(long nextNs, long lastNs)
    {
    }

    /** Encodes the notice for a cache whose fingerprints have the given scheme. */
    static DirectBuffer notice(final TopicName cache, final int scheme)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[cache.prefixLength() + NOTICE_LENGTH]);
        final int offset = cache.putPrefix(payload, 0);
        payload.putLong(offset + MARKER_OFFSET, MARKER, BIG_ENDIAN);
        payload.putInt(offset + SCHEME_OFFSET, scheme, BIG_ENDIAN);
        return payload;
    }

    /** Returns the cache of a notice, or null for any other message. This node may create that cache only later. */
    static @Nullable TopicName read(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length <= NOTICE_LENGTH ||
            buffer.getLong(offset + length - NOTICE_LENGTH + MARKER_OFFSET, BIG_ENDIAN) != MARKER)
        {
            return null;
        }

        final TopicName name = TopicName.read(topic, buffer, offset, length);
        final boolean isNotice = name != null && name.toString().startsWith(TopicPrefix.CACHE_PREFIX) &&
            length == name.prefixLength() + NOTICE_LENGTH;
        return isNotice ? name : null;
    }

    void onDeparture(final TopicName cache, final long nowNs)
    {
        final long dueNs = nowNs + DELAY_NS;
        schedules.merge(
            schedules.size() < MAX_SCHEDULES ? cache : ALL_CACHES,
            new Schedule(dueNs, dueNs),
            (earlier, added) -> new Schedule(earlier.nextNs, dueNs));
    }

    /** Returns the caches that must be cleared now, and advances their schedules. */
    List<TopicName> pollDue(final long nowNs)
    {
        if (schedules.isEmpty())
        {
            return List.of();
        }

        final List<TopicName> due = schedules.entrySet().stream()
            .filter(entry -> nowNs - entry.getValue().nextNs >= 0).map(Map.Entry::getKey).toList();
        due.forEach(cache -> schedules.computeIfPresent(cache, (key, schedule) ->
            nowNs - schedule.lastNs >= 0 ? null : new Schedule(schedule.lastNs, schedule.lastNs)));
        return due;
    }
}
