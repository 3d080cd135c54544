package io.hearsay.internal.host;

/**
 * Lets threads sleep until a condition may have changed, without losing a wake-up. A thread calls {@link #prepare()},
 * checks its condition, and only then calls {@link #await}. This is the <em>eventcount</em> of Reed and Kanodia (1979).
 */
public interface EventSource
{
    /** Registers the caller's interest, and returns a token for {@link #await}. The token is not negative. */
    long prepare();

    /** Sleeps unless an event has occurred since the token was issued. May return early, for example on interrupt. */
    void await(long token, long timeoutNs);
}
