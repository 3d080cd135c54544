package io.hearsay.engine;

import io.hearsay.TableEntry;
import org.jspecify.annotations.NullMarked;

/**
 * Describes the write of a table value. {@link SharedTable#header()} reuses one instance, so copy the fields that must
 * outlive the next read. Not thread-safe.
 * <p>
 * If there is no value, the header is <em>empty</em>: it has the node ID 0, the time 0 and no expiry, and is not
 * ephemeral.
 */
@NullMarked
public interface EntryHeader
{
    /** The result of {@link #expiresAtUs()} for a value without a time to live. */
    long NO_EXPIRY = Long.MAX_VALUE;

    /**
     * Works like {@link TableEntry#nodeId()}.
     *
     * @return the ID of the node that wrote the value, or 0 if the header is empty.
     */
    long nodeId();

    /**
     * Works like {@link TableEntry#writtenAt()}.
     *
     * @return the time of the write in microseconds since 1970, or 0 if the header is empty.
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
