package io.hearsay.internal.core.node;

import io.hearsay.internal.core.origin.Origin;

/**
 * Holds this node's ID and the {@link Origin} that tracks this node's broadcasts. Both can change at run time, so
 * callers must not cache them.
 * <p>
 * This class also records the sequence numbers of the latest broadcast in which the node announced its name and other
 * attributes.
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
     * Switches this node's broadcasts to a new message stream, and changes this node's ID to
     * <code>newOrigin.publisher()</code>.
     */
    public void switchTo(final Origin newOrigin)
    {
        origin = newOrigin;
        id = newOrigin.publisher();
    }

    /**
     * Tracks the first and last sequence numbers of the messages that announce this node's name and other attributes.
     * The announcement is an entry of the replicated table, so this method is called for every table entry or entry
     * fragment that this node publishes.
     */
    public void onEntryPublished(final long sequence, final boolean isBeginning, final boolean beginsMemberEntry)
    {
        isPublishingMemberEntry = isBeginning ? beginsMemberEntry : isPublishingMemberEntry;
        entryFirst = beginsMemberEntry ? sequence : entryFirst;
        entryLast = isPublishingMemberEntry ? sequence : entryLast;
    }

    /**
     * Returns the sequence number of the first fragment of this node's latest member entry. A member entry is the
     * replicated table entry that describes a node.
     */
    public long entryFirst()
    {
        return entryFirst;
    }

    /**
     * Returns the sequence number of the last message that carried this node's member entry. A member entry describes a
     * node to its peers, and may span several messages.
     */
    public long entryLast()
    {
        return entryLast;
    }
}
