package io.hearsay.internal.crypto.protection;

/** The keys that result from one handshake, one for each direction. */
final class Session implements AutoCloseable
{
    final SessionKey sending;
    final SessionKey receiving;
    final long createdNs;

    private long usedNs;

    Session(final SessionKey sending, final SessionKey receiving, final long createdNs)
    {
        this.sending = sending;
        this.receiving = receiving;
        this.createdNs = createdNs;
        usedNs = createdNs;
    }

    /** Returns the last time at which this session was known to be in use in either direction. */
    long usedNs()
    {
        return usedNs;
    }

    void onUsed(final long nowNs)
    {
        usedNs = nowNs;
    }

    @Override
    public void close()
    {
        sending.close();
        receiving.close();
    }
}
