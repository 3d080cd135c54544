package io.hearsay;

import java.time.Instant;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A value together with the details of its write, as returned by {@link Table#entry}. It does not reflect later writes.
 *
 * @param <V> the type of the value.
 */
@NullMarked
public interface TableEntry<V>
{
    /**
     * Returns the key of this entry.
     *
     * @return the key.
     */
    String key();

    /**
     * Returns the value of this entry.
     *
     * @return the value.
     */
    V value();

    /**
     * Identifies the node that wrote the value, with the limits that {@link Change#nodeId()} describes.
     *
     * @return the writer's {@linkplain Member#nodeId() node ID}.
     */
    long nodeId();

    /**
     * Returns the time of the write on the writer's clock, which decides between concurrent writes. If that clock was
     * behind the time of the value that the write replaced, the result is just after that time. For a write of this
     * node that its engine has yet to apply, it is the current time. An ephemeral value has a precision of 8 µs.
     *
     * @return the time, which is the same on every node.
     */
    Instant writtenAt();

    /**
     * Returns the time on this node's clock at which the entry expires, to within a millisecond.
     *
     * @return the time, or null if the entry has no time to live.
     */
    @Nullable Instant expiresAt();

    /**
     * Indicates whether the entry disappears with its owner.
     *
     * @return true if the entry is {@linkplain Table#putEphemeral ephemeral}.
     */
    boolean isEphemeral();
}
