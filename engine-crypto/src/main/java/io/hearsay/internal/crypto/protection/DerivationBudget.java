package io.hearsay.internal.crypto.protection;

import java.util.concurrent.TimeUnit;

/**
 * Rate-limits key derivations for received packets. A derivation is the most expensive work that a forged packet can
 * cause: several microseconds and up to 5 KB of garbage.
 * <p>
 * Each duty cycle allows {@link #LIMIT} derivations. Packets that fail authentication also drain a token bucket of size
 * {@link #CAPACITY} that refills at {@link #PER_SECOND}. Half of each limit is reserved for addresses listed by
 * discovery, so a flood from other addresses cannot lock out a listed node.
 */
final class DerivationBudget
{
    /**
     * Maximum key derivations per duty cycle. Each new sender needs one derivation, so the limit must allow for all
     * nodes of a cluster starting concurrently.
     */
    static final int LIMIT = 64;

    /** Maximum key derivations per duty cycle for addresses that discovery does not list. */
    static final int UNLISTED_LIMIT = 32;

    /** Maximum burst of key derivations for packets that fail authentication. */
    static final int CAPACITY = 1_024;

    /**
     * Sustained key derivations per second allowed for packets that fail authentication. Deriving keys at this rate
     * uses a few percent of one CPU core.
     */
    static final int PER_SECOND = 8_000;

    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;

    private int used;
    private int usedByUnlisted;
    private long tokens = CAPACITY;
    private long refilledNs;
    private boolean isStarted;

    void onCycle(final long nowNs)
    {
        used = 0;
        usedByUnlisted = 0;
        if (!isStarted)
        {
            isStarted = true;
            refilledNs = nowNs;
        }

        final long refill = (nowNs - refilledNs) / INTERVAL_NS;
        tokens = Math.min(CAPACITY, tokens + refill);
        refilledNs += refill * INTERVAL_NS;
    }

    /**
     * Acquires a permit for one key derivation, or returns false if the rate limit is reached. The limit is lower for
     * source addresses that discovery does not list.
     */
    boolean tryAcquire(final boolean discovered)
    {
        final boolean isExhausted = used == LIMIT || tokens == 0;
        if (isExhausted || !discovered && (usedByUnlisted == UNLISTED_LIMIT || tokens <= CAPACITY / 2))
        {
            return false;
        }

        used++;
        usedByUnlisted += discovered ? 0 : 1;
        tokens--;
        return true;
    }

    /**
     * Returns a token to the rate limiter's token bucket after a packet passes authentication. The packet's key
     * derivation still counts toward the separate limit per duty cycle.
     */
    void onVerified()
    {
        tokens++;
    }
}
