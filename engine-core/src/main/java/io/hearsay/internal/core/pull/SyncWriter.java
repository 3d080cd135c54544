package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.RetainedRanges;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.table.TableStore;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.MutableDirectBuffer;

/**
 * Writes PullSync packets, which advertise the messages available from this node's log and journal. For each publisher,
 * a packet lists ranges of sequence numbers in ascending order. If the ranges do not all fit, the packet lists the
 * lowest range, followed by a consecutive selection of the other ranges.
 */
public final class SyncWriter
{
    private static final int MAX_RANGES_PER_ORIGIN = 32;

    private final CycleClock clock;
    private final RetainedRanges retainedRanges;
    private final PeerTable peers;
    private final PacketSender sender;
    private final TableStore table;
    private final EngineCounters counters;
    private final long[] firsts = new long[MAX_RANGES_PER_ORIGIN];
    private final long[] lasts = new long[MAX_RANGES_PER_ORIGIN];
    private MutableDirectBuffer buffer;
    private int start;
    private int at;
    private int end;
    private int share;

    public SyncWriter(
        final CycleClock clock,
        final RetainedRanges retainedRanges,
        final PeerTable peers,
        final PacketSender sender,
        final TableStore table,
        final EngineCounters counters)
    {
        this.clock = clock;
        this.retainedRanges = retainedRanges;
        this.peers = peers;
        this.sender = sender;
        this.table = table;
        this.counters = counters;
    }

    /**
     * Starts writing an anti-entropy sync packet into the shared send buffer. The caller must first check that
     * {@link PacketSender#isReady} returns true.
     */
    public void begin()
    {
        begin(sender.packet(), PacketFlyweight.BODY_OFFSET, sender.syncCapacity());
    }

    void begin(final MutableDirectBuffer body, final int offset, final int capacity)
    {
        buffer = body;
        start = offset;
        at = offset;
        end = offset + capacity;
        share = Math.max(2, capacity / RangeFlyweight.LENGTH / 2);
    }

    /**
     * Returns true if the anti-entropy packet has space to advertise the sequence number ranges of one more message
     * stream.
     */
    public boolean hasCapacity()
    {
        return end - at >= 2 * RangeFlyweight.LENGTH;
    }

    public int length()
    {
        return at - start;
    }

    /** Returns true if the sync packet being written already advertises messages of the given stream. */
    boolean contains(final Origin origin)
    {
        for (int i = start; i < at; i += RangeFlyweight.LENGTH)
        {
            if (RangeFlyweight.origin(buffer, i) == origin.wireId() &&
                RangeFlyweight.isPointToPoint(buffer, i) == origin.isPointToPoint())
            {
                return true;
            }
        }

        return false;
    }

    /**
     * Advertises one stream's available messages by adding their sequence number ranges to the sync packet being built.
     * The caller must check {@link #hasCapacity} first.
     *
     * @param isNewest true to list the newest ranges, or false to continue where the previous periodic sync packet
     *     stopped.
     * @param isOnlyOrigin true if no other stream needs space in the packet.
     * @return false if no message of the stream is available.
     */
    public boolean add(final Origin origin, final boolean isNewest, final boolean isOnlyOrigin)
    {
        final long lowest = retainedRanges.lowest(origin);
        if (lowest > origin.window.highest())
        {
            return false;
        }
        if (origin.retainedCount() == origin.window.highest() - lowest + 1)
        {
            put(origin.wireId(), lowest, origin.window.highest());
            return true;
        }

        final long lowestEnd = retainedRanges.endOfRange(origin, lowest);
        final int places =
            Math.min((end - at) / RangeFlyweight.LENGTH - 1, isOnlyOrigin ? MAX_RANGES_PER_ORIGIN : share - 1);
        final int max = Math.min(places, MAX_RANGES_PER_ORIGIN);
        final int from = isNewest ? retainedRanges.newest(origin, lowestEnd, max, firsts, lasts) : 0;
        final int to = isNewest ? max : collectNext(origin, lowestEnd, max);
        final int count = to - from;
        if (count > 0 && count < max && lowest < lowestEnd &&
            retainedRanges.next(origin, lowestEnd + 1, firsts[from]) == firsts[from])
        {
            // The packet lists the ranges of messages that this node can supply. Receivers treat messages between two
            // listed ranges as unavailable, except between the first and second range. List the lowest range as two
            // adjacent ranges, so that this exception does not hide the real gap after it.
            put(origin.wireId(), lowest, lowest);
            put(origin.wireId(), lowest + 1, lowestEnd);
        }
        else
        {
            put(origin.wireId(), lowest, lowestEnd);
        }
        for (int i = from; i < to; i++)
        {
            put(origin.wireId(), firsts[i], lasts[i]);
        }

        return true;
    }

    /** Adds the digest of the whole replicated table to the sync packet. The packet must have space for the digest. */
    public void addTable()
    {
        addBuckets(0, TableStore.BUCKET_COUNT - 1);
    }

    /**
     * Adds a digest of part of the replicated table to the anti-entropy packet that is being built. Table keys are
     * hashed into buckets, and the digest covers buckets <code>first</code> to <code>last</code>. The packet must have
     * space for the digest.
     */
    public void addBuckets(final int first, final int last)
    {
        put(table.digest(first, last), RangeFlyweight.FIRST_BUCKET + first, RangeFlyweight.FIRST_BUCKET + last);
    }

    public void seal()
    {
        sender.seal(PacketFlyweight.PULL_SYNC, length(), clock.nowUs());
    }

    /**
     * Sends the encrypted PullSync packet to an address. Returns false if the packet would exceed the
     * anti-amplification limit, which caps the bytes sent to an unverified address.
     */
    public boolean sendTo(final int address)
    {
        if (!sender.sendTo(address, clock.nowNs()))
        {
            return false;
        }

        counters.increment(CounterDescriptor.SYNCS_SENT);
        final Peer peer = peers.at(address);
        if (peer != null)
        {
            peer.onSyncSent(clock.nowNs());
        }

        return true;
    }

    private int collectNext(final Origin origin, final long lowestEnd, final int max)
    {
        final long highest = origin.window.highest();
        long first = retainedRanges.next(origin, Math.max(origin.sync.syncFrom(), lowestEnd + 1), highest);
        if (first > highest)
        {
            first = retainedRanges.next(origin, lowestEnd + 1, highest);
        }

        int count = 0;
        while (count < max && first <= highest)
        {
            firsts[count] = first;
            lasts[count] = retainedRanges.endOfRange(origin, first);
            origin.sync.onAdvertisedUpTo(lasts[count]);
            first = retainedRanges.next(origin, origin.sync.syncFrom(), highest);
            count++;
        }

        return count;
    }

    private void put(final long id, final long first, final long last)
    {
        RangeFlyweight.put(buffer, at, id, first, last);
        at += RangeFlyweight.LENGTH;
    }
}
