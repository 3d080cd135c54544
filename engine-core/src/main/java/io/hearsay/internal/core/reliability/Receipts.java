package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.StalePeerBits;

/**
 * Tracks whether peers have acknowledged this node's reliable broadcasts. A message is <em>settled</em> once its
 * outcome is final: delivery is either confirmed or reported as unconfirmed.
 * <p>
 * A message may leave the retransmit buffer before an unresponsive peer has acknowledged it. The message then stays
 * unsettled until the peer acknowledges it, the peer fails, or <code>deliveryTimeout</code> expires.
 * <p>
 * Each message is identified by a <em>receipt number</em>. Unlike sequence numbers, receipt numbers keep increasing
 * when this node changes its ID.
 */
public final class Receipts
{
    private final CycleClock clock;
    private final StalePeerBits staleBits;
    private final AwaitedPeers awaitedPeers;
    private final UnackedStream broadcast;
    private final long deliveryTimeoutNs;

    /**
     * The message age after which an ACK no longer proves delivery. By then, a peer may have declared the message lost.
     * Such a peer acknowledges a late copy as a duplicate without delivering it.
     */
    private final long lossTimeoutNs;

    /** Number of messages that this node broadcast under its previous IDs. */
    private long formerCount;
    private long lastUnconfirmed;

    /**
     * The bit mask of live peers whose ACKs are still outstanding after this node has stopped retransmitting. The
     * arrays <code>firstUnacked</code> and <code>lastUnacked</code> hold each peer's range of unacknowledged messages.
     */
    private long unackedPeers;
    private final long[] firstUnacked = new long[Long.SIZE];
    private final long[] lastUnacked = new long[Long.SIZE];
    private final long[] unackedSinceNs = new long[Long.SIZE];

    Receipts(
        final CycleClock clock,
        final StalePeerBits staleBits,
        final Settings settings,
        final AwaitedPeers awaitedPeers,
        final UnackedStream broadcast)
    {
        this.clock = clock;
        this.staleBits = staleBits;
        this.awaitedPeers = awaitedPeers;
        this.broadcast = broadcast;
        deliveryTimeoutNs = settings.get(EngineOption.DELIVERY_TIMEOUT);
        final long gapTimeoutNs = settings.get(EngineOption.GAP_TIMEOUT);
        lossTimeoutNs = gapTimeoutNs - Formulas.gapStepNs(gapTimeoutNs);
    }

    /**
     * Converts the sequence number of a message that this node broadcast to a receipt number, which identifies the
     * message in delivery confirmations. Sequence numbers restart when this node changes its ID, but receipt numbers
     * keep increasing.
     */
    public long numberOf(final long sequence)
    {
        return formerCount + sequence;
    }

    /**
     * Identifies this node's last broadcast message whose delivery could not be confirmed. Returns the message's
     * sequence number as converted by {@link #numberOf}, or 0 if there is no such message.
     */
    public long lastUnconfirmed()
    {
        return lastUnconfirmed;
    }

    /**
     * Returns the highest message number up to which all of this node's broadcasts have a final delivery outcome. An
     * outcome is final once peers have confirmed delivery or this node has stopped waiting for their confirmation.
     * Message numbers are defined by {@link #numberOf}.
     */
    public long settled()
    {
        long first = broadcast.from;
        for (long bits = unackedPeers; bits != 0; bits &= bits - 1)
        {
            first = Math.min(first, firstUnacked[Long.numberOfTrailingZeros(bits)]);
        }

        return formerCount + first - 1;
    }

    void onUnconfirmed(final long lastSequence)
    {
        lastUnconfirmed = Math.max(lastUnconfirmed, formerCount + lastSequence);
    }

    /**
     * Records that a range of messages was released from the retransmit buffer.
     *
     * @param unconfirmed the bit mask of peers that have not acknowledged the range. Delivery is not confirmed until
     *     the live peers in this mask have acknowledged the range.
     */
    void onReleased(final long ageNs, final long unconfirmed, final long first, final long last)
    {
        if (ageNs >= lossTimeoutNs)
        {
            onUnconfirmed(last);
            return;
        }

        final long peers = unconfirmed & awaitedPeers.live();
        for (long bits = peers; bits != 0; bits &= bits - 1)
        {
            final int bit = Long.numberOfTrailingZeros(bits);
            final boolean isFirst = (unackedPeers >>> bit & 1) == 0;
            firstUnacked[bit] = isFirst ? first : Math.min(firstUnacked[bit], first);
            lastUnacked[bit] = isFirst ? last : Math.max(lastUnacked[bit], last);
            unackedSinceNs[bit] = isFirst ? clock.nowNs() : unackedSinceNs[bit];
        }
        unackedPeers |= peers;
    }

    /** Records that a peer has confirmed a range of messages. */
    void onAcked(final int bit, final long first, final long last)
    {
        if ((unackedPeers >>> bit & 1) == 0)
        {
            return;
        }

        firstUnacked[bit] = first <= firstUnacked[bit] ? Math.max(firstUnacked[bit], last + 1) : firstUnacked[bit];
        lastUnacked[bit] = last >= lastUnacked[bit] ? Math.min(lastUnacked[bit], first - 1) : lastUnacked[bit];
        unackedPeers &= firstUnacked[bit] > lastUnacked[bit] ? ~(1L << bit) : -1L;
    }

    void onCycle()
    {
        if (unackedPeers == 0)
        {
            return;
        }

        unackedPeers &= awaitedPeers.live() & ~staleBits.mask();
        for (long bits = unackedPeers; bits != 0; bits &= bits - 1)
        {
            final int bit = Long.numberOfTrailingZeros(bits);
            if (clock.nowNs() - unackedSinceNs[bit] >= deliveryTimeoutNs)
            {
                onUnconfirmed(lastUnacked[bit]);
                unackedPeers &= ~(1L << bit);
            }
        }
    }

    /**
     * Handles a change of this node's ID. Delivery confirmation fails for all broadcasts that are still waiting for
     * ACKs.
     */
    void onRenewal(final long last, final boolean isSettled)
    {
        if (!isSettled || unackedPeers != 0)
        {
            onUnconfirmed(last);
        }
        unackedPeers = 0;
        formerCount += last;
    }
}
