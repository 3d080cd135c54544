package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.StalePeerBits;

/**
 * Tracks delivery confirmation for reliable broadcasts. A message is <em>settled</em> once it is either confirmed or
 * reported as unconfirmed. Messages are identified by receipt numbers, which, unlike sequences, continue across node ID
 * changes.
 * <p>
 * The retransmit buffer stops waiting for an unresponsive peer, but receipts keep waiting until that peer confirms the
 * messages, the peer fails, or <code>deliveryTimeout</code> expires.
 */
public final class Receipts
{
    private final CycleClock clock;
    private final StalePeerBits staleBits;
    private final AwaitedPeers awaitedPeers;
    private final UnackedStream everyone;
    private final long holdTimeoutNs;

    /**
     * ACKs for messages older than this are not trusted, because a peer also acknowledges messages that it has declared
     * lost.
     */
    private final long lossTimeoutNs;

    /** Number of messages that this node broadcast under its previous IDs. */
    private long formerCount;
    private long givenUp;

    /**
     * Bit mask of the live peers that have not acknowledged some messages already released from the retransmit buffer.
     * The arrays below store the range of those messages for each peer.
     */
    private long lacking;
    private final long[] firstLacking = new long[Long.SIZE];
    private final long[] lastLacking = new long[Long.SIZE];
    private final long[] lackingSinceNs = new long[Long.SIZE];

    Receipts(
        final CycleClock clock,
        final StalePeerBits staleBits,
        final Settings settings,
        final AwaitedPeers awaitedPeers,
        final UnackedStream everyone)
    {
        this.clock = clock;
        this.staleBits = staleBits;
        this.awaitedPeers = awaitedPeers;
        this.everyone = everyone;
        holdTimeoutNs = settings.get(EngineOption.DELIVERY_TIMEOUT);
        final long gapTimeoutNs = settings.get(EngineOption.GAP_TIMEOUT);
        lossTimeoutNs = gapTimeoutNs - Formulas.gapStepNs(gapTimeoutNs);
    }

    /** Converts the sequence of a local broadcast to its receipt number, which continues across node ID changes. */
    public long numberOf(final long sequence)
    {
        return formerCount + sequence;
    }

    /** Returns the receipt number of the last message whose delivery could not be confirmed, or 0 if there is none. */
    public long givenUp()
    {
        return givenUp;
    }

    /** Returns the receipt number up to which every message has a final outcome, either confirmed or unconfirmed. */
    public long settled()
    {
        long first = everyone.from;
        for (long bits = lacking; bits != 0; bits &= bits - 1)
        {
            first = Math.min(first, firstLacking[Long.numberOfTrailingZeros(bits)]);
        }

        return formerCount + first - 1;
    }

    void onGivenUp(final long lastSequence)
    {
        givenUp = Math.max(givenUp, formerCount + lastSequence);
    }

    /**
     * Records that a range of messages was released from the retransmit buffer.
     *
     * @param unconfirmed the bit mask of peers that have not acknowledged the range. The receipt waits for those that
     *     are live.
     */
    void onReleased(final long ageNs, final long unconfirmed, final long first, final long last)
    {
        if (ageNs >= lossTimeoutNs)
        {
            onGivenUp(last);
            return;
        }

        final long peers = unconfirmed & awaitedPeers.live();
        for (long bits = peers; bits != 0; bits &= bits - 1)
        {
            final int bit = Long.numberOfTrailingZeros(bits);
            final boolean isFirst = (lacking >>> bit & 1) == 0;
            firstLacking[bit] = isFirst ? first : Math.min(firstLacking[bit], first);
            lastLacking[bit] = isFirst ? last : Math.max(lastLacking[bit], last);
            lackingSinceNs[bit] = isFirst ? clock.nowNs() : lackingSinceNs[bit];
        }
        lacking |= peers;
    }

    /** Records that a peer has confirmed a range of messages. */
    void onHeld(final int bit, final long first, final long last)
    {
        if ((lacking >>> bit & 1) == 0)
        {
            return;
        }

        firstLacking[bit] = first <= firstLacking[bit] ? Math.max(firstLacking[bit], last + 1) : firstLacking[bit];
        lastLacking[bit] = last >= lastLacking[bit] ? Math.min(lastLacking[bit], first - 1) : lastLacking[bit];
        lacking &= firstLacking[bit] > lastLacking[bit] ? ~(1L << bit) : -1L;
    }

    void onCycle()
    {
        if (lacking == 0)
        {
            return;
        }

        lacking &= awaitedPeers.live() & ~staleBits.mask();
        for (long bits = lacking; bits != 0; bits &= bits - 1)
        {
            final int bit = Long.numberOfTrailingZeros(bits);
            if (clock.nowNs() - lackingSinceNs[bit] >= holdTimeoutNs)
            {
                onGivenUp(lastLacking[bit]);
                lacking &= ~(1L << bit);
            }
        }
    }

    /** Reports all pending messages as unconfirmed after this node has changed its ID. */
    void onRenewal(final long last, final boolean isSettled)
    {
        if (!isSettled || lacking != 0)
        {
            onGivenUp(last);
        }
        lacking = 0;
        formerCount += last;
    }
}
