package io.hearsay.engine;

import io.hearsay.TableEntry;
import org.jspecify.annotations.NullMarked;

/**
 * Describes the write of a table value. {@link SharedTable#header()} reuses one instance, so copy the fields that must
 * outlive the next read. Not thread-safe.
 */
@NullMarked
public interface EntryHeader
{
    /** The result of {@link #expiresAtUs()} for a value without a time to live. */
    long NO_EXPIRY = Long.MAX_VALUE;

    /**
     * Works like {@link TableEntry#nodeId()}.
     *
     * @return the ID of the node that wrote the value.
     */
    long nodeId();

    /**
     * Works like {@link TableEntry#writtenAt()}.
     *
     * @return the time of the write in microseconds since 1970.
     */
    long writtenAtUs();

    /**
     * Works like {@link TableEntry#expiresAt()}.
     *
     * @return the time of the expiry in microseconds since 1970, or {@link #NO_EXPIRY}.
     */
    long expiresAtUs();

    /**
     * Indicates whether the value disappears with its owner.
     *
     * @return true if the value is {@linkplain SharedTable#putEphemeral ephemeral}.
     */
    boolean isEphemeral();
}
