package io.hearsay.internal.core.security.signing;

/** Leaves broadcasts unsigned, because every node that has the shared key is trusted. */
public final class NoSigner implements BroadcastSigner
{
    @Override
    public int overheadLength()
    {
        return 0;
    }

    @Override
    public void onBatch(final long origin, final long firstSequence)
    {
    }

    @Override
    public int onCycle(final boolean isRelaying)
    {
        return 0;
    }

    @Override
    public void close()
    {
    }
}
