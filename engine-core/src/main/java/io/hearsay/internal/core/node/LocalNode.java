package io.hearsay.internal.core.node;

import io.hearsay.internal.core.origin.Origin;

/**
 * Holds this node's ID and the origin (message stream) of its broadcasts. Both can change at run time, so callers must
 * not cache them. This class also records the sequence numbers at which the node last broadcast its member entry, the
 * table entry that describes the node.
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
     * Records the sequence numbers of the messages that carry this node's member entry (its name and other attributes).
     * Called whenever the engine publishes an entry of the replicated table or a fragment of an entry.
     */
    public void onEntryPublished(final long sequence, final boolean isBeginning, final boolean beginsMemberEntry)
    {
        isPublishingMemberEntry = isBeginning ? beginsMemberEntry : isPublishingMemberEntry;
        entryFirst = beginsMemberEntry ? sequence : entryFirst;
        entryLast = isPublishingMemberEntry ? sequence : entryLast;
    }

    /**
     * Returns the sequence number at which this node's most recently published member entry starts. An entry may span
     * several messages.
     */
    public long entryFirst()
    {
        return entryFirst;
    }

    /**
     * Returns the sequence number at which this node published the last fragment of its latest member entry (the table
     * entry that describes this node).
     */
    public long entryLast()
    {
        return entryLast;
    }
}
