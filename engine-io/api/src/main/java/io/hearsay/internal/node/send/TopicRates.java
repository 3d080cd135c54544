package io.hearsay.internal.node.send;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.host.Host;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.util.Comparator.comparingLong;

/**
 * Exchanges the rates to which slow listeners limit their topics. A rate is an ephemeral entry of a reserved table,
 * whose format is in PROTOCOL.md. It lapses unless it is rewritten, so a stale entry is harmless. Any thread may call
 * {@link #pacer} and {@link #refresh}. Only the {@code Conductor} thread may call the other methods.
 */
public final class TopicRates implements ChangeHandler
{
    /** The destination of a broadcast. No node has this ID. */
    static final long ALL_NODES = 0;
    public static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long LIFETIME_NS = 3 * REFRESH_NS;
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_AGE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int POLL_LIMIT = 1_024;
    private static final int ID_LENGTH = 16;

    /** A key starts with the node ID and the subscription's ID, and ends with the topic. */
    private static final int TOPIC_OFFSET = 2 * ID_LENGTH;

    private final Host host;
    private final NodeClient client;
    private final Map<String, Rate> rates = new LinkedHashMap<>();
    private final Map<Target, TopicPacer> pacers = new ConcurrentHashMap<>();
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

    public TopicRates(final Host host, final NodeClient client)
    {
        this.host = host;
        this.client = client;
        pollNs = host.nanoTime();
    }

    /** Returns the pacer for a topic's messages to a destination, or null if no listener there limits them. */
    TopicPacer pacer(final TopicName topic, final long nodeId)
    {
        return pacers.isEmpty() ? null : pacers.get(new Target(topic.toString(), nodeId));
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
        return pacer(topic, ALL_NODES) == null && countTolerated() > 0;
    }

    /** Returns the engine's <code>maxLag</code>, or 0. */
    public long maxLagNs()
    {
        return client.field(EngineField.MAX_LAG);
    }

    private long countTolerated()
    {
        final long size = maxLagNs() > 0 ? client.field(EngineField.MEMBERS) : 0;
        return Math.max(0, Math.min((size - 1) / 2, size - client.api().minMembers()));
    }

    private String withNodeId(final String key)
    {
        return HexFormat.of().toHexDigits(client.nodeId()) + key;
    }

    private SharedTable table()
    {
        table = table == null ? client.reservedTable(TableLimits.RATES_TABLE) : table;
        return table;
    }
}
