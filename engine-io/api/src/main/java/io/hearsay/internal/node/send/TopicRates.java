package io.hearsay.internal.node.send;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import io.hearsay.Member;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.member.MemberSnapshot;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

import static java.util.Comparator.comparingLong;

/**
 * Exchanges the rates to which slow listeners limit their topics. A rate is an ephemeral entry of a reserved table,
 * whose format is in PROTOCOL.md. It lapses unless it is rewritten, so a stale entry is harmless. Any thread may call
 * {@link #pacer}, {@link #onBroadcast} and {@link #refresh}. Only the {@code Conductor} thread may call the others.
 */
public final class TopicRates implements ChangeHandler
{
    /** The destination of a broadcast. No node has this ID. */
    static final long ALL_NODES = 0;
    public static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long LIFETIME_NS = 3 * REFRESH_NS;
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_AGE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MEMBERS_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long REPORT_AFTER_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int POLL_LIMIT = 1_024;
    private static final int ID_LENGTH = 16;

    /** A key starts with the node ID and the subscription's ID, and ends with the topic. */
    private static final int TOPIC_OFFSET = 2 * ID_LENGTH;

    private final Host host;
    private final NodeClient client;
    private final Map<String, Rate> rates = new LinkedHashMap<>();
    private final Map<Target, TopicPacer> pacers = new ConcurrentHashMap<>();
    private final ErrorHandler errors;

    /** The slow listeners for which broadcasts do not slow down, with the time at which that began. */
    private final Map<Target, Long> ignoredSinceNs = new HashMap<>();
    private final Map<Target, Long> reportedNs = new HashMap<>();

    /** Whether this node has published to each topic that has such a listener. */
    private final Map<String, Boolean> isPublishedByTopic = new ConcurrentHashMap<>();
    private List<Member> members = List.of();
    private long membersDueNs;
    private long voterCount;
    private SharedTable table;
    private volatile long pollNs;
    private boolean isChanged;

    /** The number of members whose slow listeners do not limit a topic's broadcasts. */
    private long toleratedCount;

    private record Rate(long nodeId, String topic, long bytesPerSecond, long receivedNs)
    {
    }

    /** A topic's broadcasts, or its one-way messages to one node. */
    private record Target(String topic, long nodeId)
    {
    }

    public TopicRates(final Host host, final NodeClient client, final ErrorHandler errors)
    {
        this.host = host;
        this.client = client;
        this.errors = errors;
        pollNs = host.nanoTime();
        membersDueNs = pollNs;
    }

    /** Returns the pacer for a topic's messages to a destination, or null if no listener there limits them. */
    TopicPacer pacer(final TopicName topic, final long nodeId)
    {
        return pacers.isEmpty() ? null : pacers.get(new Target(topic.toString(), nodeId));
    }

    void onBroadcast(final TopicName topic)
    {
        if (!isPublishedByTopic.isEmpty())
        {
            isPublishedByTopic.replace(topic.toString(), false, true);
        }
    }

    /** Wakes the conductor if the rates are outdated, which they are while a node sends but receives nothing. */
    void refresh()
    {
        if (host.nanoTime() - pollNs >= MAX_AGE_NS)
        {
            client.wakePoller();
        }
    }

    Collection<TopicPacer> pacers()
    {
        return pacers.values();
    }

    /** Returns a key for the rates of one subscription, without the node ID, which changes with the engine. */
    public String newKey(final TopicName topic)
    {
        return HexFormat.of().toHexDigits(host.random()) + topic;
    }

    /** Limits each publisher of a topic. Returns false if the table cannot accept the write now. */
    public boolean advertise(final String key, final long bytesPerSecond)
    {
        final DirectBuffer keyBytes = new UnsafeBuffer(withNodeId(key).getBytes(StandardCharsets.UTF_8));
        final DirectBuffer value = new UnsafeBuffer(ByteBuffer.allocate(Long.BYTES).putLong(bytesPerSecond).array());
        return table().putEphemeral(keyBytes, 0, keyBytes.capacity(), value, 0, Long.BYTES) > 0;
    }

    /** Lifts a limit. Returns false if the caller should try again. */
    public boolean withdraw(final String key)
    {
        return table().remove(withNodeId(key)) != GossipClient.BACK_PRESSURED;
    }

    /** Reads the rates. A node that is publishing calls this method often, because it receives its own messages. */
    public void doWork(final long nowNs)
    {
        if (nowNs - pollNs < POLL_INTERVAL_NS || !client.isConnected())
        {
            return;
        }

        pollNs = nowNs;
        table().poll(this, POLL_LIMIT);
        isChanged |= !rates.isEmpty() && rates.values().removeIf(rate -> nowNs - rate.receivedNs >= LIFETIME_NS);
        if (!rates.isEmpty() && maxLagNs() > 0 && nowNs - membersDueNs >= 0)
        {
            // Changes of a node's state raise no member events, so they have to be read from the engine.
            membersDueNs = nowNs + MEMBERS_INTERVAL_NS;
            members = client.allMembers();
            final Set<Long> slowIds = rates.values().stream().map(Rate::nodeId).collect(Collectors.toSet());
            voterCount = members.stream().filter(Member::isPresent)
                .filter(member -> slowIds.contains(member.nodeId()) || isServing(((MemberSnapshot)member).entry()))
                .count();
        }
        final long tolerated = rates.isEmpty() ? 0 : countTolerated();
        isChanged |= tolerated != toleratedCount;
        toleratedCount = tolerated;
        if (isChanged)
        {
            isChanged = false;
            final Map<Target, Rate> lowest = new HashMap<>();
            rates.values().forEach(rate -> LongStream.of(ALL_NODES, rate.nodeId).forEach(nodeId -> lowest.merge(
                new Target(rate.topic, nodeId), rate, BinaryOperator.minBy(comparingLong(Rate::bytesPerSecond)))));
            final Map<String, Long> slowCounts = lowest.keySet().stream().filter(target -> target.nodeId != ALL_NODES)
                .collect(Collectors.groupingBy(Target::topic, Collectors.counting()));
            lowest.keySet().removeIf(
                target -> target.nodeId == ALL_NODES && slowCounts.getOrDefault(target.topic, 0L) <= tolerated);
            pacers.keySet().retainAll(lowest.keySet());
            lowest.forEach((target, rate) -> pacers.computeIfAbsent(target, ignore -> new TopicPacer(rate.topic, nowNs))
                .limit(rate.nodeId, rate.bytesPerSecond, nowNs));

            final Set<Target> ignored = lowest.keySet().stream()
                .filter(target -> !lowest.containsKey(new Target(target.topic, ALL_NODES))).collect(Collectors.toSet());
            reportIgnored(ignored, nowNs);
        }
    }

    /** Runs at least whenever a rate is refreshed. */
    private void reportIgnored(final Set<Target> ignored, final long nowNs)
    {
        ignoredSinceNs.keySet().retainAll(ignored);
        isPublishedByTopic.keySet().retainAll(ignored.stream().map(Target::topic).collect(Collectors.toSet()));
        reportedNs.values().removeIf(timeNs -> nowNs - timeNs >= REPORT_INTERVAL_NS);
        for (final Target target : ignored)
        {
            final boolean isPublished = isPublishedByTopic.computeIfAbsent(target.topic, ignore -> false);
            if (nowNs - ignoredSinceNs.computeIfAbsent(target, ignore -> nowNs) >= REPORT_AFTER_NS && isPublished &&
                reportedNs.putIfAbsent(target, nowNs) == null)
            {
                members.stream().filter(member -> member.nodeId() == target.nodeId).forEach(member -> errors.onError(
                    new Warning(Warning.Code.MEMBER_LISTENER_IGNORED, target.nodeId,
                        "A listener of member " + member + " cannot keep up with topic \"" +
                        target.topic + "\". Because of hearsay.maxLag, this node does not slow " +
                        "down for it, so it can miss messages. Speed it up, or publish less.")));
            }
        }
    }

    @Override
    public void onChange(
        final DirectBuffer buffer, final int keyOffset, final int keyLength, final int valueOffset,
        final int valueLength)
    {
        final String key = buffer.getStringWithoutLengthUtf8(keyOffset, keyLength);
        isChanged = true;
        if (valueLength >= Long.BYTES && key.length() > TOPIC_OFFSET &&
            key.chars().limit(ID_LENGTH).allMatch(HexFormat::isHexDigit))
        {
            rates.put(key, new Rate(
                HexFormat.fromHexDigitsToLong(key, 0, ID_LENGTH), key.substring(TOPIC_OFFSET),
                Math.max(0, buffer.getLong(valueOffset, ByteOrder.BIG_ENDIAN)), pollNs));
        }
        else
        {
            rates.remove(key);
        }
    }

    /** Returns true if a topic's broadcasts ignore this node's rate, because only a minority has slow listeners. */
    public boolean isIgnored(final TopicName topic)
    {
        return pacer(topic, ALL_NODES) == null && toleratedCount > 0;
    }

    /** Returns the engine's <code>maxLag</code>, or 0. */
    public long maxLagNs()
    {
        return client.field(EngineField.MAX_LAG);
    }

    /** Returns false for a member that is starting or closing. An engine without an owner announces no state. */
    private static boolean isServing(final MemberEntry entry)
    {
        final String state = entry.get(MemberEntry.STATE);
        return state.isEmpty() ? entry.startedMs() != 0 :
            state.equals(NodeState.RUNNING.label()) || state.equals(NodeState.DEGRADED.label());
    }

    private long countTolerated()
    {
        final long size = maxLagNs() > 0 ? Math.min(voterCount, client.field(EngineField.MEMBERS)) : 0;
        return Math.max(0, Math.min((size - 1) / 2, size - client.api().minMembers()));
    }

    private String withNodeId(final String key)
    {
        return HexFormat.of().toHexDigits(client.nodeId()) + key;
    }

    private SharedTable table()
    {
        if (table == null)
        {
            table = client.reservedTable(TableLimits.RATES_TABLE);
        }
        return table;
    }
}
