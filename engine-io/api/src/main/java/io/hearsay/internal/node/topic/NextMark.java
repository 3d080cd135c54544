package io.hearsay.internal.node.topic;

import io.hearsay.internal.client.delivery.JournalMark;

/**
 * Finds a journal position that follows all messages that the node had received when the search began. It also
 * follows those that the engine has skipped because it did not know the subscriptions of that time yet. Only the
 * {@code Conductor} may search, and any thread may read the result.
 */
final class NextMark
{
    private volatile long position;

    /** The node's mark when the search began, or null before that. */
    private Long initialMark;
    private long selectionVersion;

    /** Creates a search, which is already complete unless the position is {@link JournalMark#UNKNOWN}. */
    NextMark(final long position)
    {
        this.position = position;
    }

    /**
     * Begins or continues the search, and returns true if the position is known.
     *
     * @param version the current version of the node's selection, or 0 if no engine will confirm it.
     */
    boolean search(final JournalMark mark, final long version)
    {
        if (initialMark == null)
        {
            initialMark = mark.position();
            selectionVersion = version;
        }

        final boolean isAfterReceived = mark.isCurrent() || mark.position() != initialMark;
        final boolean isAfterSkipped = mark.followsSelection(Math.min(selectionVersion, version));
        if (position == JournalMark.UNKNOWN && isAfterReceived && isAfterSkipped)
        {
            position = mark.position();
        }
        return position != JournalMark.UNKNOWN;
    }

    boolean hasBegun()
    {
        return initialMark != null || position != JournalMark.UNKNOWN;
    }

    /** Returns the position, or {@link JournalMark#UNKNOWN}. */
    long position()
    {
        return position;
    }

    /** Returns true if the position is known, and not after the given one. */
    boolean isReached(final long otherPosition)
    {
        return position != JournalMark.UNKNOWN && otherPosition >= position;
    }
}
