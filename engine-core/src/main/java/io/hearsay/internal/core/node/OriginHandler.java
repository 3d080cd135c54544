package io.hearsay.internal.core.node;

/**
 * Receives a notification when a slot of the origin table is assigned to a stream.
 */
@FunctionalInterface
public interface OriginHandler
{
    /** Notifies the handler that it must discard its state for the stream that previously had this index. */
    void onReset(int originIndex);

    /** Notifies the handler that this node has changed its ID. */
    default void onRenewal()
    {
    }
}
