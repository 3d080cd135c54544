package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.log.LogCursor;

/**
 * A no-op {@link Delivery} for a client that only publishes or is still replaying the journal. The message log retains
 * no records for such a client.
 */
final class NoDelivery implements Delivery
{
    private static final long NO_POSITION = -1;

    private final LogCursor cursor = new LogCursor();

    NoDelivery()
    {
        cursor.position(NO_POSITION);
    }

    @Override
    public LogCursor cursor()
    {
        return cursor;
    }

    @Override
    public int onCycle(final int limit, final long end)
    {
        return 0;
    }

    @Override
    public boolean isIdle()
    {
        return true;
    }

    @Override
    public void close()
    {
    }
}
