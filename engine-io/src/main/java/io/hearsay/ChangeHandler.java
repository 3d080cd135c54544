package io.hearsay;

import org.agrona.DirectBuffer;

/**
 * Receives the current values of a replicated table and later changes, on the thread that calls
 * {@link SharedTable#poll}.
 */
@FunctionalInterface
public interface ChangeHandler
{
    /** The special value that {@link #onChange} receives as <code>valueLength</code> when a key has been removed. */
    int REMOVED = -1;

    /**
     * Handles the latest value or the removal of a key.
     *
     * @param buffer the buffer that contains the key and the value, valid only during this call.
     * @param keyOffset the offset of the key in the buffer, in bytes.
     * @param keyLength the key length in bytes.
     * @param valueOffset the offset of the value in the buffer, in bytes.
     * @param valueLength the value length in bytes, or {@link #REMOVED} if the key was removed.
     */
    void onChange(DirectBuffer buffer, int keyOffset, int keyLength, int valueOffset, int valueLength);
}
