package io.hearsay.internal.crypto.protection;

import java.util.concurrent.TimeUnit;

/**
 * Limits how often received packets can make this node derive a key. A key derivation is the most expensive work that a
 * forged packet can cause: it takes several microseconds and allocates up to 5 KB. There are two limits:
 * <ul>
 * <li>One duty cycle may perform {@link #LIMIT} derivations.</li>
 * <li>Packets that fail authentication may cause {@link #PER_SECOND} derivations per second, in bursts of up to
 * {@link #CAPACITY}.</li>
 * </ul>
 * <p>
 * Half of each limit is reserved for packets from discovered node addresses, so that a flood from elsewhere cannot lock
 * out those nodes.
 */
final class DerivationBudget
{
    /**
     * Maximum key derivations per duty cycle. Each new sender needs one derivation, so the limit must allow for all
     * nodes of a cluster starting concurrently.
     */
    static final int LIMIT = 64;

    /**
     * The maximum number of decryption keys derived per duty cycle for senders whose addresses were not returned by
     * peer discovery.
     */
    static final int UNLISTED_LIMIT = 32;

    /**
     * The capacity of the token bucket that limits wasted key derivations. A derivation is wasted if the packet that
     * triggered it fails authentication.
     */
    static final int CAPACITY = 1_024;

    /**
     * The maximum sustained number of wasted key derivations per second. A derivation is wasted if the packet that
     * triggered it fails authentication. This rate uses a few percent of one CPU core.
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
        final boolean isUnlistedShareUsed = usedByUnlisted == UNLISTED_LIMIT || tokens <= CAPACITY / 2;
        if (isExhausted || !discovered && isUnlistedShareUsed)
        {
            return false;
        }

        used++;
        usedByUnlisted += discovered ? 0 : 1;
        tokens--;
        return true;
    }

    /**
     * Refunds one token to the rate limiter for key derivations. Call this method when a packet that required a key
     * derivation proves authentic. The refund does not affect {@link #LIMIT}, the separate cap on derivations per duty
     * cycle.
     */
    void onVerified()
    {
        tokens++;
    }
}
