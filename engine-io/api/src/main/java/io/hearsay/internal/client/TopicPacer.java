package io.hearsay.internal.client;

import java.nio.ByteOrder;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.Member;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.internal.client.connection.Attachment;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.client.connection.ConnectionListener;
import io.hearsay.internal.client.connection.RingClaim;
import io.hearsay.internal.client.table.ClientTable;
import io.hearsay.internal.client.table.ClientTables;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.pacing.RateLimits;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds a client's messages to the rates of slow listeners, which it reads from their table. A thread whose message
 * may have to wait reads the table itself, because no other thread of a blocked publisher has a reason to run.
 * Thread-safe.
 */
@NullMarked
public final class TopicPacer implements ConnectionListener, RingClaim.Pacer
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MEMBERS_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int POLL_LIMIT = 1_024;
    private static final int MAX_POLLS = 8;

    private final Attachment attachment;
    private final ClientTables tables;
    private final Host host;
    private final RateLimits limits = new RateLimits();
    private final ReentrantLock lock = new ReentrantLock();
    private final ChangeHandler handler = this::onChange;
    private volatile long polledNs;
    @GuardedBy("lock")
    private @Nullable ClientTable table;
    @GuardedBy("lock")
    private long membersDueNs;
    @GuardedBy("lock")
    private long voterCount;

    TopicPacer(final Attachment attachment, final ClientTables tables)
    {
        this.attachment = attachment;
        this.tables = tables;
        host = attachment.host();
        final long nowNs = host.nanoTime();
        polledNs = nowNs - POLL_INTERVAL_NS;
        membersDueNs = nowNs;
    }

    public RateLimits limits()
    {
        return limits;
    }

    @Override
    public void onHeartbeat(final ClientConnection connection, final long nowNs)
    {
        limits.expire(nowNs);
        connection.pacing(limits.awaited());
    }

    /** Works like {@link RateLimits#awaitedMember} with the current rates. */
    public long awaitedMember(
        final long destination,
        final int topic,
        final @Nullable DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (!limits.hasLimits())
        {
            return RateLimits.NO_NODE;
        }

        final long nowNs = host.nanoTime();
        poll(nowNs);
        return limits.awaitedMember(destination, topic, buffer, offset, length, nowNs);
    }

    /** Works like {@link RateLimits#onAccepted}. */
    @Override
    public void onAccepted(
        final long destination, final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        if (limits.hasLimits())
        {
            limits.onAccepted(destination, topic, buffer, offset, length);
        }
    }

    @Override
    public void poll()
    {
        poll(host.nanoTime());
    }

    /** Reads the changes of the rates, unless that has just been done or another thread is doing it. */
    public void poll(final long nowNs)
    {
        if (nowNs - polledNs >= POLL_INTERVAL_NS && attachment.current().isConnected() && lock.tryLock())
        {
            try
            {
                polledNs = nowNs;
                read();
                limits.toleratedCount(limits.hasLimits() ? countTolerated(nowNs) : 0);
            }
            finally
            {
                lock.unlock();
            }
        }
    }

    @GuardedBy("lock")
    private void read()
    {
        if (table == null)
        {
            table = tables.open(TableLimits.RATES_TABLE);
        }

        int count = POLL_LIMIT;
        for (int i = 0; i < MAX_POLLS && count == POLL_LIMIT; i++)
        {
            count = table.poll(handler, POLL_LIMIT);
        }
    }

    private void onChange(
        final DirectBuffer buffer,
        final int keyOffset,
        final int keyLength,
        final int valueOffset,
        final int valueLength)
    {
        final String key = buffer.getStringWithoutLengthUtf8(keyOffset, keyLength);
        if (valueLength >= Long.BYTES)
        {
            limits.onPut(key, buffer.getLong(valueOffset, ByteOrder.BIG_ENDIAN), polledNs);
        }
        else
        {
            limits.onRemove(key);
        }
    }

    @GuardedBy("lock")
    private long countTolerated(final long nowNs)
    {
        final ClientConnection connection = attachment.current();
        if (connection.view.field(EngineField.MAX_LAG) <= 0)
        {
            return 0;
        }

        if (nowNs - membersDueNs >= 0)
        {
            // Changes of a node's state raise no member events, so they have to be read from the engine.
            membersDueNs = nowNs + MEMBERS_INTERVAL_NS;
            final Set<Long> slowIds = limits.slowIds();
            voterCount = connection.view.allMembers().stream().filter(Member::isPresent)
                .filter(member -> slowIds.contains(member.nodeId()) || isServing(((MemberSnapshot)member).entry()))
                .count();
        }
        final long size = Math.min(voterCount, connection.view.field(EngineField.MEMBERS));
        return Math.max(0, Math.min((size - 1) / 2, size - connection.minMembers()));
    }

    /** Returns false for a member that is starting or closing. An engine without an owner announces no state. */
    private static boolean isServing(final MemberEntry entry)
    {
        final String state = entry.get(MemberEntry.STATE);
        return state.isEmpty() ? entry.startedMs() != 0 :
            state.equals(NodeState.RUNNING.label()) || state.equals(NodeState.DEGRADED.label());
    }
}
