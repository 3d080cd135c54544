package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.StalePeerBits;

/**
 * How far own reliable messages got: up to which one all are settled, and the last one that was given up, so that a
 * live peer may lack it. All own messages have one number each, which continues when this node takes a new id.
 * <p>
 * A peer that leaves pushes unanswered is not waited for with room in the log, but it is here: until it names what it
 * missed, is no longer live, or <code>deliveryTimeout</code> passed.
 */
public final class Receipts
{
    private final CycleClock clock;
    private final StalePeerBits staleBits;
    private final AwaitedPeers awaitedPeers;
    private final HeldStream everyone;
    private final long holdTimeoutNs;

    /** What a peer missed for so long it may have declared lost, and then it acknowledges it as known. */
    private final long lossTimeoutNs;

    /** Own messages under former ids. */
    private long formerCount;
    private long givenUp;

    /** Live peers that lack messages which are no longer held, as bits, and per bit the first and the last of these. */
    private long lacking;
    private final long[] firstLacking = new long[Long.SIZE];
    private final long[] lastLacking = new long[Long.SIZE];
    private final long[] lackingSinceNs = new long[Long.SIZE];

    Receipts(
        final CycleClock clock,
        final StalePeerBits staleBits,
        final Settings settings,
        final AwaitedPeers awaitedPeers,
        final HeldStream everyone)
    {
        this.clock = clock;
        this.staleBits = staleBits;
        this.awaitedPeers = awaitedPeers;
        this.everyone = everyone;
        holdTimeoutNs = settings.get(EngineOption.DELIVERY_TIMEOUT);
        final long gapTimeoutNs = settings.get(EngineOption.GAP_TIMEOUT);
        lossTimeoutNs = gapTimeoutNs - Formulas.gapStepNs(gapTimeoutNs);
    }

    /** Number of the own message with this sequence. */
    public long numberOf(final long sequence)
    {
        return formerCount + sequence;
    }

    /** Number of the last message that was given up, so that a live peer may lack it; 0 if none was. */
    public long givenUp()
    {
        return givenUp;
    }

    /** Number of the last message before the first one that may still be confirmed or given up. */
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
     * Enough peers confirmed messages, which are no longer held.
     *
     * @param unconfirmed peers that did not, as bits; those that are live are still waited for here.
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

    /** A peer has these messages. */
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

    /** This node continues under another id, and waits for nothing that it published before. */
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
