package io.hearsay;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * A change of one key, as seen by a {@linkplain Table#watch table listener}.
 *
 * @param <V> the type of the values.
 */
public interface Change<V>
{
    /** The reason for a change. */
    enum Cause
    {
        /** The entry was added or replaced, existed when the listener was added, or its owner has returned. */
        PUT,

        /**
         * The entry was removed. If the node has missed the removal itself, for example while its engine restarted, the
         * cause is {@link #OWNER_ABSENT} for an ephemeral value, and {@link #EXPIRED} if the time to live has ended.
         * On a node whose store is full, it can also be {@link #OUT_OF_SPACE}.
         */
        REMOVED,

        /** The entry's time to live has ended. */
        EXPIRED,

        /** The entry is ephemeral, and its owner has withdrawn it, has left or has failed. */
        OWNER_ABSENT,

        /**
         * The entry was replaced with a value that the listener's codec cannot decode. The key counts as absent until
         * the next {@link #PUT}, and the error handler receives a {@link CodecException}.
         */
        UNDECODABLE,

        /**
         * This node has lost the value while it is missing entries because its store is full. The key may still exist
         * on other nodes, typically with a newer value for which this node has no space. If so, a {@link #PUT} follows
         * once the node has space. If the key was in fact removed, no further change follows.
         */
        OUT_OF_SPACE
    }

    /**
     * Returns the key that has changed.
     *
     * @return the key.
     */
    String key();

    /**
     * Returns the value that the listener's previous event for this key contained.
     *
     * @return the previous value, or null if the key was absent.
     */
    @Nullable V oldValue();

    /**
     * Returns the value after the change.
     *
     * @return the value if the cause is {@link Cause#PUT}, and otherwise null.
     */
    @Nullable V newValue();

    /**
     * Returns the reason for the change.
     *
     * @return the cause.
     */
    Cause cause();

    /**
     * Identifies the node that wrote the new value. Entries outlive their writers, so the node may not be a member.
     * A removal has no writer, even if a node has called {@link Table#remove}.
     * <p>
     * Entries are not signed, so any member that may write tables can forge this ID. Do not use it for authorization or
     * as evidence in an audit.
     *
     * @return the writer's {@linkplain Member#nodeId() node ID} if the cause is {@link Cause#PUT}, and otherwise 0.
     */
    long nodeId();

    /**
     * Returns the time at which the new value was written, as described for {@link TableEntry#writtenAt()}.
     * A removal has no time.
     *
     * @return the time on the writer's clock if the cause is {@link Cause#PUT}, and otherwise null.
     */
    @Nullable Instant writtenAt();
}
