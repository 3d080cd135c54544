package io.hearsay.internal.core.node;

import io.hearsay.internal.core.origin.Origin;

/**
 * Identity of this node: its ID, the origin under which it broadcasts, and the sequences of its latest member entry.
 * The ID and the origin can change at run time, so callers must not cache them.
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

    /** Adopts the node ID of the given origin and publishes all later broadcasts under that origin. */
    public void switchTo(final Origin newOrigin)
    {
        origin = newOrigin;
        id = newOrigin.publisher();
    }

    /**
     * Records that the engine published a table entry or a fragment of an entry, in order to track which sequences
     * contain the local member entry.
     */
    public void onEntryPublished(final long sequence, final boolean isBeginning, final boolean beginsMemberEntry)
    {
        isPublishingMemberEntry = isBeginning ? beginsMemberEntry : isPublishingMemberEntry;
        entryFirst = beginsMemberEntry ? sequence : entryFirst;
        entryLast = isPublishingMemberEntry ? sequence : entryLast;
    }

    /** Returns the first sequence of the latest local member entry. */
    public long entryFirst()
    {
        return entryFirst;
    }

    /** Returns the last sequence of the latest local member entry, which can have several fragments. */
    public long entryLast()
    {
        return entryLast;
    }
}
