package io.hearsay.internal.node.send;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.hearsay.engine.GossipClient;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.message.Payload;
import io.hearsay.internal.pacing.RateKey;
import io.hearsay.internal.pacing.RateLimits;
import io.hearsay.internal.pacing.TopicSelector;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the rates to which this node's slow listeners limit their publishers, and keeps the rates of all members
 * current for this node's own messages. A rate is an ephemeral entry of a reserved table, whose format is in
 * PROTOCOL.md. Only the {@code Conductor} thread may use this class.
 */
public final class TopicRates
{
    private static final long REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Host host;
    private final NodeClient client;
    private final Conditions conditions;
    private SharedTable table;
    private long checkedNs;

    public TopicRates(final Host host, final NodeClient client, final Conditions conditions)
    {
        this.host = host;
        this.client = client;
        this.conditions = conditions;
        checkedNs = host.nanoTime();
    }

    /** Returns a key for the rates of one subscription, without the node ID, which changes with the engine. */
    public String newKey(final TopicSelector selector)
    {
        return RateKey.of(host.random(), selector);
    }

    /** Works like {@link #newKey} for a group of topics. */
    public String newGroupKey()
    {
        return RateKey.ofGroup(host.random());
    }

    public String withNodeId(final String key)
    {
        return RateKey.withNodeId(client.connection().nodeId(), key);
    }

    /** Identifies the connection to the engine. The entries end with it. */
    public Object connection()
    {
        return client.connection();
    }

    /** Writes an entry, whose key has the node ID. Returns false if the table cannot accept the write now. */
    public boolean advertise(final String key, final long bytesPerSecond)
    {
        final DirectBuffer keyBytes = new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8));
        final DirectBuffer value = new UnsafeBuffer(ByteBuffer.allocate(Long.BYTES).putLong(bytesPerSecond).array());
        return table().putEphemeral(keyBytes, 0, keyBytes.capacity(), value, 0, Long.BYTES) > 0;
    }

    /** Removes an entry, whose key has the node ID. Returns false if the caller should try again. */
    public boolean withdraw(final String key)
    {
        return table().remove(key) != GossipClient.BACK_PRESSURED;
    }

    /** Reads the rates. A node that is broadcasting calls this method often, because it receives its own messages. */
    public void doWork(final long nowNs)
    {
        client.pacer().poll(nowNs);
        if (nowNs - checkedNs < REPORT_INTERVAL_NS)
        {
            return;
        }

        checkedNs = nowNs;
        final List<Warning> ignored = client.pacer().limits().hasLimits() ?
            client.pacer().limits().ignored(nowNs).stream().flatMap(this::describe).toList() : List.of();
        conditions.replace(Warning.Code.MEMBER_LISTENER_IGNORED, ignored);
    }

    private Stream<Warning> describe(final RateLimits.Ignored ignored)
    {
        return client.engine().allMembers().stream().filter(member -> member.nodeId() == ignored.nodeId())
            .map(member -> new Warning(Warning.Code.MEMBER_LISTENER_IGNORED, ignored.nodeId(),
            "A listener of member " + member + " cannot keep up with " + ignored.topics() + ". Because of " +
            "hearsay.maxLag, this node does not slow down for it, so it can miss messages. Speed it up, or publish " +
            "less."));
    }

    /** Returns true if a topic's broadcasts ignore this node's rate, because only a minority has slow listeners. */
    public boolean isIgnored(final TopicName topic)
    {
        if (maxLagNs() <= 0)
        {
            return false;
        }

        return client.pacer().limits().isIgnored(topic.number(), Payload.prefixOf(topic, Map.of()));
    }

    /** Returns the engine's <code>maxLag</code>, or 0. */
    public long maxLagNs()
    {
        return client.engine().field(EngineField.MAX_LAG);
    }

    private SharedTable table()
    {
        if (table == null)
        {
            table = client.tables().open(TableLimits.RATES_TABLE);
        }
        return table;
    }
}
