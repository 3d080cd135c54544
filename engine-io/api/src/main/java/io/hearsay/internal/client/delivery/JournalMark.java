package io.hearsay.internal.client.delivery;

/** A client's position in the journal, according to the marks in its delivery ring. Confined to the polling thread. */
public final class JournalMark
{
    /** The position before the first mark. */
    public static final long UNKNOWN = -1;

    private long position = UNKNOWN;
    private boolean isCurrent;
    private long selectionVersion;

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

    /** Returns true if the engine applies at least a version of the client's selection after this mark. */
    public boolean followsSelection(final long version)
    {
        return selectionVersion >= version;
    }

    void onMark(final long newPosition, final long version)
    {
        selectionVersion = version;
        position = newPosition;
        isCurrent = true;
    }

    void onBroadcast()
    {
        isCurrent = false;
    }
}
