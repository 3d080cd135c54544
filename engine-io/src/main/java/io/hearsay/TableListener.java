package io.hearsay;

/**
 * Receives the entries of a replicated table and then each change; see {@link Hearsay.Table#watch}. The methods are
 * never called concurrently. A slow listener may skip intermediate values of a key, but always reaches the latest
 * state.
 */
public interface TableListener
{
    /**
     * Handles an existing, new or changed entry.
     *
     * @param key   the key.
     * @param value the latest value.
     */
    void onPut(String key, String value);

    /**
     * Handles the removal of a key that was previously passed to {@link #onPut}.
     *
     * @param key   the key.
     * @param cause the reason for the removal.
     */
    void onRemove(String key, RemovalCause cause);

    /**
     * Called once, when the node has finished its {@linkplain Hearsay#awaitInitialSync initial sync} and this listener
     * has received all existing entries. The default implementation does nothing.
     */
    default void onSnapshotComplete()
    {
    }
}
