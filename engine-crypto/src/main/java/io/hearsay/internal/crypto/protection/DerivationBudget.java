package io.hearsay.internal.crypto.protection;

import java.util.concurrent.TimeUnit;

/**
 * Limits the derivations of keys for received packets: the most expensive work that a forged packet can cause, some
 * microseconds and up to 5 KB of garbage. Each duty cycle has {@link #LIMIT}. Packets that do not verify also share
 * {@link #CAPACITY} at once, and then {@link #PER_SECOND} a second. Half of both is reserved for addresses in
 * discovery, so a flood from other addresses never keeps out a node that discovery names.
 */
final class DerivationBudget
{
    /** Derivations in one duty cycle, so that all nodes of a cluster can start at once. */
    static final int LIMIT = 64;

    /** Derivations in one duty cycle for addresses outside discovery. */
    static final int STRANGERS_LIMIT = 32;

    /** Largest burst of derivations for packets that do not verify. */
    static final int CAPACITY = 1_024;

    /** Derivations a second for packets that do not verify: a few percent of one processor. */
    static final int PER_SECOND = 8_000;

    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;

    private int used;
    private int usedByStrangers;
    private long left = CAPACITY;
    private long refilledNs;
    private boolean isStarted;

    void onCycle(final long nowNs)
    {
        used = 0;
        usedByStrangers = 0;
        if (!isStarted)
        {
            isStarted = true;
            refilledNs = nowNs;
        }

        final long earned = (nowNs - refilledNs) / INTERVAL_NS;
        left = Math.min(CAPACITY, left + earned);
        refilledNs += earned * INTERVAL_NS;
    }

    /** Takes one derivation. Returns false if none is left for a packet from such an address. */
    boolean tryTake(final boolean discovered)
    {
        final boolean isSpent = used == LIMIT || left == 0;
        if (isSpent || !discovered && (usedByStrangers == STRANGERS_LIMIT || left <= CAPACITY / 2))
        {
            return false;
        }

        used++;
        usedByStrangers += discovered ? 0 : 1;
        left--;
        return true;
    }

    /** The packet verified: it still counts in this cycle, but not as one of the others. */
    void onVerified()
    {
        left++;
    }
}
