package io.hearsay.internal.client.delivery;

/** A client's position in the journal, according to the marks in its delivery ring. Confined to the polling thread. */
public final class JournalMark
{
    /** The position before the first mark. */
    public static final long UNKNOWN = -1;

    private long position = UNKNOWN;
    private boolean isCurrent;

    /** Returns a position before which the journal has no broadcast that the client has yet to receive. */
    public long position()
    {
        return position;
    }

    /** Returns true if the journal has every broadcast that the client has received before {@link #position()}. */
    public boolean isCurrent()
    {
        return isCurrent;
    }

    void onMark(final long newPosition)
    {
        position = newPosition;
        isCurrent = true;
    }

    void onBroadcast()
    {
        isCurrent = false;
    }
}
