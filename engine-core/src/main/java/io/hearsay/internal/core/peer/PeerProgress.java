package io.hearsay.internal.core.peer;

/**
 * The progress of one member in one stream that this node publishes. The design follows {@code tracker.Progress}
 * in etcd's Raft library.
 * <ul>
 * <li>{@link #acked()} never decreases, and only the member's own ACKs raise it.</li>
 * <li>{@link #start()} is set once, when this node first considers the member live.</li>
 * <li>A member is <em>in sync</em> unless it is missing messages that have settled without it, because it has resumed
 * from a journal or returned after a failure. This follows Kafka's in-sync replicas.</li>
 * </ul>
 */
public final class PeerProgress
{
    private static final long UNKNOWN = -1;

    private long start = UNKNOWN;
    private long acked = UNKNOWN;
    private long highestSkipped;
    private long highestRefused;
    private long waitingSinceNs;
    private boolean needsStart = true;
    /** The position after which the member has started, if that is no later than the assigned one. */
    private long actualStart;
    private boolean isCatchingUp;
    private long lagMark;
    private long received;
    private long receivedNs;
    private int retransmitted;

    /** The position that the member must reach to be in sync, or {@link #UNKNOWN} if it is in sync. */
    private long syncTarget = UNKNOWN;
    private long syncTargetNs;

    /** Discards the member's progress, because the stream has been replaced. */
    public void reset()
    {
        start = UNKNOWN;
        acked = UNKNOWN;
        highestSkipped = 0;
        highestRefused = 0;
        received = 0;
        needsStart = true;
        actualStart = 0;
        isCatchingUp = false;
        syncTarget = UNKNOWN;
    }

    public boolean isInSync()
    {
        return syncTarget == UNKNOWN;
    }

    /** Takes the member out of sync if it needs messages up to a position that has already settled. */
    public void onResumed(final long settled, final long nowNs)
    {
        syncTarget = acked != UNKNOWN && acked < settled ? settled : UNKNOWN;
        syncTargetNs = nowNs;
    }

    /**
     * Returns the member to sync once it has acknowledged what had settled a short time earlier. It cannot be required
     * to reach the current position, which faster members keep advancing.
     */
    public void updateSync(final long settled, final long maxLagNs, final long nowNs)
    {
        if (!isInSync() && acked >= syncTarget)
        {
            onResumed(nowNs - syncTargetNs <= maxLagNs ? acked : settled, nowNs);
        }
    }

    /**
     * Starts waiting for the member's ACKs. The sequence number becomes its start position, unless it already has one.
     */
    public void onLive(final long position, final long nowNs)
    {
        start = start == UNKNOWN ? position : start;
        waitingSinceNs = nowNs;
    }

    /** Returns the sequence number after which the member starts, unless it resumes from a journal. */
    public long start()
    {
        return start;
    }

    /** Returns the member's cumulative ACK, or -1 if it has not reported its position. */
    public long acked()
    {
        return acked;
    }

    /** Returns the sequence number up to which the member needs no messages. */
    public long position()
    {
        return acked == UNKNOWN ? start : acked;
    }

    /**
     * Returns the member's position plus the number of later messages that it has received. Unlike the position, this
     * value is hardly delayed by reordering or by the repair of a lost message.
     */
    public long received()
    {
        return Math.max(received, position());
    }

    /** Records a value for {@link #received()}. */
    public void onReceived(final long count, final long nowNs)
    {
        receivedNs = count > received() ? nowNs : receivedNs;
        received = Math.max(received, count);
    }

    /** Counts messages that the member has pulled from this node. */
    public void onRetransmitted(final int count)
    {
        retransmitted += count;
    }

    /** Returns the number of messages that the member has pulled from this node since the previous call. */
    public int pollRetransmitted()
    {
        final int count = retransmitted;
        retransmitted = 0;
        return count;
    }

    /** Returns the time since which the member has been behind without receiving any message. */
    public long stalledSinceNs()
    {
        return Math.max(waitingSinceNs, receivedNs);
    }

    /** Returns true unless the member's latest ACK reported a position. */
    public boolean needsStart()
    {
        return needsStart;
    }

    /** Records whether the member is catching up, given the highest sequence number that has been sent. */
    public void onPush(final boolean isBehind, final long sent)
    {
        lagMark = isCatchingUp ? lagMark : 2 * sent - position();
        isCatchingUp = isBehind;
    }

    /** Returns true if the member has advanced at least twice as far as the stream since it began to catch up. */
    public boolean isGaining(final long sent)
    {
        return 2 * sent - position() - lagMark <= 0;
    }

    /** Records a cumulative ACK, and returns true if it advances the member's position. */
    public boolean onAck(final long contiguous, final long skipped, final long nowNs)
    {
        needsStart = contiguous == UNKNOWN;
        if (contiguous <= acked)
        {
            return false;
        }
        // A member that has changed its ID keeps the earlier start position of its former ID.
        actualStart = acked == UNKNOWN && skipped <= start ? skipped : actualStart;
        highestSkipped = skipped > acked && skipped != actualStart ? Math.min(skipped, contiguous) : highestSkipped;
        acked = contiguous;
        waitingSinceNs = nowNs;
        return true;
    }

    /** Returns true if the member has acknowledged a range of messages, and has certainly received all of them. */
    public boolean hasReceived(final long first, final long last)
    {
        return acked >= last && highestSkipped < first && actualStart < first;
    }

    /** Returns the highest sequence number after its start that the member has acknowledged but not received. */
    public long highestSkipped()
    {
        return highestSkipped;
    }

    /** Records the highest broadcast with a table entry that the member could not store. */
    public void onRefused(final long sequence)
    {
        highestRefused = Math.max(highestRefused, sequence);
    }

    public long highestRefused()
    {
        return highestRefused;
    }

    /** Returns the time since which the member has been behind without making progress. */
    public long waitingSinceNs()
    {
        return waitingSinceNs;
    }

    public void restartTimer(final long nowNs)
    {
        waitingSinceNs = nowNs;
    }
}
