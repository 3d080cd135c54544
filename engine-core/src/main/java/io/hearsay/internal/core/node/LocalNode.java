package io.hearsay.internal.core.node;

import io.hearsay.internal.core.log.Origin;

/**
 * Holds this node's ID and the {@link Origin} that tracks this node's broadcasts. Both can change at run time, so
 * callers must not cache them.
 */
public final class LocalNode
{
    private long id;
    private Origin origin;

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
}
