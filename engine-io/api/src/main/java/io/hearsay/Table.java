package io.hearsay;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * A key-value table that is replicated to every member, including members that join later. Reads are local and reflect
 * every earlier write through this node. Thread-safe.
 * <p>
 * Concurrent writes to a key are resolved by last-writer-wins, so a table is unsuitable for counters and locks. Keys
 * have at most 256 bytes in UTF-8, and encoded values at most 64 KiB. Writes block and fail as described for
 * {@link Topic#publish}, and also fail with a {@link TableFullException} if this node has no space for the entry.
 * <p>
 * A new node first copies the tables from another member. Until then, it cannot know that a key is absent, so reading
 * an absent key, the size or all entries waits for the copy. Such a read throws a {@link NotSyncedException} after the
 * {@linkplain HearsayBuilder#maxBlockTime maximum blocking time}, but not before 35 s after the node's start. In a
 * {@linkplain Hearsay#directExecutor() direct callback}, it throws at once. Writes never wait for the copy.
 * These reads also throw at once while the node is missing the entries of other nodes because its store is full.
 * <p>
 * The node caches values that are {@linkplain Codec#hasImmutableValues() immutable}, within a memory limit for all its
 * tables. Other values are decoded for each read, so modifying a returned value affects neither the table nor other
 * readers.
 *
 * @param <V> the type of the values.
 */
public interface Table<V>
{
    /**
     * Returns the name that identifies this table on all nodes.
     *
     * @return the name.
     */
    String name();

    /**
     * Reads a value. If the key is absent and the node has not copied the tables yet, waits for the copy.
     *
     * @param key the key.
     * @return the value, or null if there is none.
     * @throws CodecException if the stored value cannot be decoded.
     * @throws IllegalStateException if the node has not been started.
     * @throws NodeClosedException if the node is closed.
     * @throws NotSyncedException if the key is not found, and the copy does not finish in time or the store is full.
     */
    @Nullable V get(String key);

    /**
     * Works like {@link #get}, but also returns the writer of the value, the time of the write and the expiry.
     *
     * @param key the key.
     * @return the entry, or null if there is none.
     * @throws CodecException if the stored value cannot be decoded.
     * @throws IllegalStateException if the node has not been started.
     * @throws NodeClosedException if the node is closed.
     * @throws NotSyncedException if the key is not found, and the copy does not finish in time or the store is full.
     */
    @Nullable TableEntry<V> entry(String key);

    /**
     * Copies the entries whose keys start with a prefix. The first query of a table sorts its keys, and later ones take
     * time in proportion to their result. A value that cannot be decoded is skipped, and reported to the error handler.
     *
     * @param keyPrefix the prefix, such as <code>room-1/</code>.
     * @return an unmodifiable map in the order of the keys, which does not reflect later changes.
     * @throws IllegalArgumentException if the prefix contains an unpaired surrogate.
     * @throws IllegalStateException if the node has not been started.
     * @throws NodeClosedException if the node is closed.
     * @throws NotSyncedException if the node does not finish copying the tables in time, or its store is full.
     */
    Map<String, V> entries(String keyPrefix);

    /**
     * Sets the value of a key.
     *
     * @param key   the key.
     * @param value the value.
     * @return a future that completes when every live member has stored the write.
     * @throws CodecException if the value cannot be encoded.
     * @throws IllegalArgumentException if the key or the value is too long.
     * @throws IllegalStateException if the node has not been started.
     */
    CompletableFuture<Receipt> put(String key, V value);

    /**
     * Sets a value that expires, unless a later write replaces it.
     *
     * @param key   the key.
     * @param value the value.
     * @param ttl   the time to live, which begins with this call on all members, however late they receive the write.
     * @return a future that completes when every live member has stored the write.
     * @throws CodecException if the value cannot be encoded.
     * @throws IllegalArgumentException if the key or the value is too long, or the time to live is not positive.
     * @throws IllegalStateException if the node has not been started.
     */
    CompletableFuture<Receipt> put(String key, V value, Duration ttl);

    /**
     * Sets the value of a key unless that would block. The write is replicated and ordered like any other, but has no
     * receipt.
     *
     * @param key   the key.
     * @param value the value.
     * @return true if the write was accepted, or false during back pressure, in which case it has no effect.
     * @throws CodecException if the value cannot be encoded.
     * @throws IllegalArgumentException if the key or the value is too long.
     * @throws IllegalStateException if the node has not been started.
     * @throws NodeClosedException if the node is closed.
     * @throws NotConfirmedException if an attached node loses its engine during the call.
     * @throws TableFullException if this node has no space for the entry.
     */
    boolean tryPut(String key, V value);

    /**
     * Works like {@link #tryPut(String, Object)}, but sets a value that expires.
     *
     * @param key   the key.
     * @param value the value.
     * @param ttl   the time to live, as described for {@link #put(String, Object, Duration)}.
     * @return true if the write was accepted, or false during back pressure, in which case it has no effect.
     * @throws CodecException if the value cannot be encoded.
     * @throws IllegalArgumentException if the key or the value is too long, or the time to live is not positive.
     * @throws IllegalStateException if the node has not been started.
     * @throws NodeClosedException if the node is closed.
     * @throws NotConfirmedException if an attached node loses its engine during the call.
     * @throws TableFullException if this node has no space for the entry.
     */
    boolean tryPut(String key, V value, Duration ttl);

    /**
     * Sets a value that this node owns, for presence and service discovery. The entry disappears when this node closes
     * or fails, and returns if this node was only unreachable. If another node replaces it with an ephemeral value and
     * then leaves, this node's value returns. An attached node restores the entry after its engine restarts, unless the
     * key has been removed or overwritten. Use {@link #withdraw} to end the ownership earlier.
     *
     * @param key   the key.
     * @param value the value.
     * @return a future that completes when every live member has stored the write.
     * @throws CodecException if the value cannot be encoded.
     * @throws IllegalArgumentException if the key or the value is too long.
     * @throws IllegalStateException if the node has not been started.
     */
    CompletableFuture<Receipt> putEphemeral(String key, V value);

    /**
     * Withdraws this node's {@linkplain #putEphemeral ephemeral value} for a key, as closing the node would. If the key
     * has another owner, the key stays present, and has that owner's value once the engine has applied the
     * withdrawal. The call has no effect if this node has no such value. A node has one value per key, however often it
     * has put one.
     * <p>
     * If the engine does not accept the withdrawal in time, the future fails with a {@link NotConfirmedException}. An
     * attached node that has lost its engine then no longer restores the value.
     *
     * @param key the key.
     * @return a future that completes when every live member has applied the withdrawal.
     * @throws IllegalArgumentException if the key is too long.
     * @throws IllegalStateException if the node has not been started.
     */
    CompletableFuture<Receipt> withdraw(String key);

    /**
     * Sets many values. All entries are validated first, so an invalid entry causes an exception that names its key,
     * and nothing is written. The operation is not atomic: readers can see some entries before the others, and a failed
     * write does not undo earlier entries. The remaining entries are skipped once a write has failed.
     *
     * @param entries the keys and values, which are written in iteration order.
     * @return a future that completes when every live member has all entries, or fails with the first failure. The
     *     receipt has the lowest member count of the entries, or a count of 0 if there are no entries.
     * @throws CodecException if a value cannot be encoded.
     * @throws IllegalArgumentException if a key or a value is too long.
     * @throws IllegalStateException if the node has not been started.
     */
    CompletableFuture<Receipt> putAll(Map<String, ? extends V> entries);

    /**
     * Removes a key, including the ephemeral values of all its owners. A removal needs no free space in the table.
     *
     * @param key the key.
     * @return a future that completes when every live member has applied the removal.
     * @throws IllegalArgumentException if the key is too long.
     * @throws IllegalStateException if the node has not been started.
     */
    CompletableFuture<Receipt> remove(String key);

    /**
     * Returns a live view of this table that permits no null keys or values.
     * <p>
     * Writes through the view throw if the node rejects them, and do not wait for confirmation. A later failure goes to
     * the error handler. An iterator works on a copy of the entries, in the order of their keys. The time for
     * <code>size</code> does not depend on the size. Removing a key by name always sends the removal, even if this node
     * does not have the key.
     * <p>
     * A table cannot read and write atomically, so every operation whose write depends on a value throws an
     * {@link UnsupportedOperationException}. These are <code>merge</code>, <code>putIfAbsent</code>, the
     * <code>compute</code> and <code>replace</code> methods, <code>remove(key, value)</code>,
     * <code>Entry.setValue</code>, and removals through <code>values()</code> or <code>entrySet()</code>.
     * <p>
     * If a value cannot be decoded, only getting that value throws a {@link CodecException}. Its key remains in
     * <code>keySet()</code>, counts toward the size, and can be replaced or removed. Iteration over values or entries
     * skips the value and reports it to the error handler.
     *
     * @return the view.
     */
    Map<String, V> asMap();

    /**
     * Adds a listener that receives every existing entry as a {@link Change.Cause#PUT}, and then each change. A value
     * that cannot be decoded {@linkplain Change.Cause#UNDECODABLE counts as absent}. The node keeps a copy of the table
     * on the heap for each listener.
     * <p>
     * A slow listener never applies back pressure. The changed keys wait in the order in which they first changed, and
     * each call has its key's latest value. The listener thus skips intermediate values, and receives every changed
     * key within one pass over the waiting keys.
     *
     * @param listener receives the changes on one of the {@linkplain Hearsay node's threads}.
     * @return the subscription, which is {@linkplain Subscription#ready() ready} after the existing entries.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription watch(Consumer<? super Change<V>> listener);

    /**
     * Works like {@link #watch(Consumer)}, but runs the listener on an executor.
     *
     * @param listener receives the changes in order and one at a time.
     * @param executor runs the codec and the listener. The node does not shut it down.
     * @return the subscription, which is {@linkplain Subscription#ready() ready} after the existing entries.
     * @throws NodeClosedException if the node is closed.
     * @see Hearsay#directExecutor()
     */
    Subscription watch(Consumer<? super Change<V>> listener, Executor executor);

    /**
     * Works like {@link #watch(Consumer)}, but only for the keys that start with a prefix. The node keeps a copy of
     * only those entries.
     *
     * @param keyPrefix the prefix, such as <code>room-1/</code>.
     * @param listener  receives the changes on one of the {@linkplain Hearsay node's threads}.
     * @return the subscription, which is {@linkplain Subscription#ready() ready} after the existing entries.
     * @throws IllegalArgumentException if the prefix contains an unpaired surrogate.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription watch(String keyPrefix, Consumer<? super Change<V>> listener);

    /**
     * Works like {@link #watch(String, Consumer)}, but runs the listener on an executor.
     *
     * @param keyPrefix the prefix of the keys.
     * @param listener  receives the changes in order and one at a time.
     * @param executor  runs the codec and the listener. The node does not shut it down.
     * @return the subscription, which is {@linkplain Subscription#ready() ready} after the existing entries.
     * @throws IllegalArgumentException if the prefix contains an unpaired surrogate.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription watch(String keyPrefix, Consumer<? super Change<V>> listener, Executor executor);

    /**
     * Works like {@link #watch(Consumer)}, but only for the given keys, which need not exist yet. The cost does not
     * depend on the other keys of the table.
     *
     * @param keys     the keys, which are copied.
     * @param listener receives the changes on one of the {@linkplain Hearsay node's threads}.
     * @return the subscription, which is {@linkplain Subscription#ready() ready} after the existing entries.
     * @throws IllegalArgumentException if a key is too long, or contains an unpaired surrogate.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription watchKeys(Collection<String> keys, Consumer<? super Change<V>> listener);

    /**
     * Works like {@link #watchKeys(Collection, Consumer)}, but runs the listener on an executor.
     *
     * @param keys     the keys, which are copied.
     * @param listener receives the changes in order and one at a time.
     * @param executor runs the codec and the listener. The node does not shut it down.
     * @return the subscription, which is {@linkplain Subscription#ready() ready} after the existing entries.
     * @throws IllegalArgumentException if a key is too long, or contains an unpaired surrogate.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription watchKeys(Collection<String> keys, Consumer<? super Change<V>> listener, Executor executor);
}
