package io.hearsay.internal.core.node;

import io.hearsay.internal.core.origin.Origin;

/**
 * Holds this node's ID and the origin (message stream) to which its broadcasts belong. Both can change at run time, so
 * callers must not cache them. Also tracks which broadcasts contain the latest member entry that describes this node.
 */
public final class LocalNode
{
    private long id;
    private Origin origin;
    private long entryFirst;
    private long entryLast;
    private boolean isPublishingMemberEntry;

    public LocalNode(final Origin origin)
    {
        switchTo(origin);
    }

    public long id()
    {
        return id;
    }

    public Origin origin()
    {
        return origin;
    }

    /**
     * Switches this node's broadcasts to a new origin (message stream). The publisher ID of that origin becomes this
     * node's ID.
     */
    public void switchTo(final Origin newOrigin)
    {
        origin = newOrigin;
        id = newOrigin.publisher();
    }

    /**
     * Tracks which messages contain this node's member entry. Called for each message in which the engine publishes an
     * entry of the replicated table, or a fragment of an entry.
     */
    public void onEntryPublished(final long sequence, final boolean isBeginning, final boolean beginsMemberEntry)
    {
        isPublishingMemberEntry = isBeginning ? beginsMemberEntry : isPublishingMemberEntry;
        entryFirst = beginsMemberEntry ? sequence : entryFirst;
        entryLast = isPublishingMemberEntry ? sequence : entryLast;
    }

    /** Returns the sequence number of the message with the first fragment of this node's latest member entry. */
    public long entryFirst()
    {
        return entryFirst;
    }

    /** Returns the sequence number of the message with the last fragment of this node's latest member entry. */
    public long entryLast()
    {
        return entryLast;
    }
}
