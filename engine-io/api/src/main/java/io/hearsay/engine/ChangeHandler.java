package io.hearsay.engine;

import io.hearsay.Change;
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

    /**
     * Handles the latest value of a key. The default implementation calls {@link #onChange}.
     *
     * @param buffer the buffer that contains the key and the value, valid only during this call.
     * @param keyOffset the offset of the key in the buffer, in bytes.
     * @param keyLength the key length in bytes.
     * @param valueOffset the offset of the value in the buffer, in bytes.
     * @param valueLength the value length in bytes.
     * @param nodeId the ID of the node that wrote the value, or 0 if {@link SharedTable#forEach} visits a local write
     *     that the engine has yet to apply.
     */
    default void onPut(
        final DirectBuffer buffer,
        final int keyOffset,
        final int keyLength,
        final int valueOffset,
        final int valueLength,
        final long nodeId)
    {
        onChange(buffer, keyOffset, keyLength, valueOffset, valueLength);
    }

    /**
     * Handles the removal of a key. The default implementation calls {@link #onChange} with {@link #REMOVED}.
     *
     * @param buffer the buffer that contains the key, valid only during this call.
     * @param keyOffset the offset of the key in the buffer, in bytes.
     * @param keyLength the key length in bytes.
     * @param cause {@link Change.Cause#REMOVED}, {@link Change.Cause#EXPIRED}, {@link Change.Cause#OWNER_ABSENT}, or
     *     {@link Change.Cause#OUT_OF_SPACE} if the key may still exist on other nodes. If the client has missed the
     *     removal itself, the cause is inferred from the previous value and the state of the store.
     */
    default void onRemove(final DirectBuffer buffer, final int keyOffset, final int keyLength, final Change.Cause cause)
    {
        onChange(buffer, keyOffset, keyLength, keyOffset + keyLength, REMOVED);
    }

    /**
     * Called before all current entries are delivered. This happens in the first poll, and again after
     * {@link SharedTable#watchPrefix} or {@link SharedTable#watchKeys}. The keys of an earlier selection are not
     * reported as removed, so a handler that keeps state must discard every key that is not delivered again before
     * {@link #onSnapshotEnd()}.
     */
    default void onSnapshotStart()
    {
    }

    /** Called after the last entry of a snapshot. */
    default void onSnapshotEnd()
    {
    }

    /**
     * Called once, when the node has finished its {@linkplain SharedTable#awaitInitialSync initial sync} and all
     * existing entries have been delivered. It is called again after each new selection of keys.
     */
    default void onInitialSync()
    {
    }
}
