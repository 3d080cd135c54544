package io.hearsay.internal.core.spi;

import org.agrona.concurrent.UnsafeBuffer;

/** The memory of a node's table replica. Only the agent thread calls these methods. */
public interface TableMemory
{
    /**
     * Returns the memory, which is initially zeroed. The instance never changes, and offsets
     * stay valid when more memory is reserved.
     */
    UnsafeBuffer buffer();

    /**
     * Ensures that a range of the buffer can be written, without changing its contents.
     *
     * @return false if the system has no space for the range.
     */
    boolean reserve(int offset, int length);

    /** Returns a secret random number, which prevents an attacker from choosing keys that collide in the index. */
    long hashSeed();

    /** Called when a record has been flagged as no longer current, before readers can see its replacement. */
    default void onRecordReplaced()
    {
    }
}
