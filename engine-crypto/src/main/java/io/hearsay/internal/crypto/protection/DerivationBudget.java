package io.hearsay.internal.crypto.protection;

import java.util.concurrent.TimeUnit;

/**
 * Rate-limits key derivations for received packets. A derivation is the most expensive work that a forged packet can
 * cause: several microseconds and up to 5 KB of garbage.
 * <p>
 * Two limits apply. First, each duty cycle allows {@link #LIMIT} derivations. Second, derivations for packets that fail
 * authentication are limited to {@link #PER_SECOND} per second, with bursts of up to {@link #CAPACITY}. Half of each
 * limit is reserved for addresses returned by discovery, so a flood from other addresses cannot lock those addresses
 * out.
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
     * The maximum sustained number of key derivations per second for packets that then fail authentication. Deriving
     * keys at this rate uses a few percent of one CPU core.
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
     * Refunds the rate limiter token that was spent on deriving a packet's key, because the packet proved authentic.
     * The derivation still counts toward {@link #LIMIT} for the current duty cycle.
     */
    void onVerified()
    {
        tokens++;
    }
}
