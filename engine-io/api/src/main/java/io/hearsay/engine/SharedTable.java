package io.hearsay.engine;

import java.util.Collection;
import java.util.concurrent.TimeUnit;

import io.hearsay.NotSyncedException;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableReader;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A key-value table that is replicated to every node, including nodes that join later.
 * <p>
 * Conflicts are resolved by last-writer-wins, based on the nodes' clocks. If two nodes write the same key concurrently,
 * all nodes converge on one value and discard the other. The table is therefore unsuitable for counters, locks and
 * other read-modify-write operations.
 * <p>
 * This class is not thread-safe, so obtain a separate instance for each thread from {@link GossipClient#table}. Only
 * the <code>await</code> methods block. The methods that take keys in buffers do not allocate in the steady state.
 */
public interface SharedTable
{
    /** The result of {@link #get(DirectBuffer, int, int, MutableDirectBuffer, int)} if the key is absent. */
    int NO_VALUE = TableReader.NO_VALUE;

    /** The maximum key length in bytes. */
    int MAX_KEY_LENGTH = EntryFlyweight.MAX_KEY_LENGTH;

    /**
     * The maximum length of a table value in bytes. A lower limit applies if the table's capacity,
     * <code>hearsay.tableLength</code>, is less than 16 MiB.
     */
    int MAX_VALUE_LENGTH = EntryFlyweight.MAX_VALUE_LENGTH;

    /**
     * Sets the value of a key on all nodes. The write is asynchronous. This client's reads see it immediately, and
     * other clients and {@link #poll} see it once the engine has processed it.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @param value the buffer that contains the value.
     * @param valueOffset the offset of the value in its buffer, in bytes.
     * @param valueLength the value length in bytes, at most {@link #MAX_VALUE_LENGTH}.
     * @return the position after the write, for use with {@link GossipClient#awaitConfirmed}, or a negative
     *     {@linkplain OfferResult result code}.
     */
    long put(
        DirectBuffer key,
        int keyOffset,
        int keyLength,
        DirectBuffer value,
        int valueOffset,
        int valueLength);

    /**
     * Sets a value that expires. The time begins with this call on all nodes, however late they receive the write. A
     * later write to the key cancels the expiry.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @param value the buffer that contains the value.
     * @param valueOffset the offset of the value in its buffer, in bytes.
     * @param valueLength the value length in bytes, at most {@link #MAX_VALUE_LENGTH}.
     * @param ttl the time to live.
     * @param unit the unit of the time to live.
     * @return the position after the write, or a negative {@linkplain OfferResult result code}.
     * @throws IllegalArgumentException if the time to live is not positive.
     */
    long put(
        DirectBuffer key,
        int keyOffset,
        int keyLength,
        DirectBuffer value,
        int valueOffset,
        int valueLength,
        long ttl,
        TimeUnit unit);

    /**
     * Sets a value that this client owns, and that the engine withdraws when the client closes, dies or times out.
     * Other nodes hide the entry while they do not consider this node a live member. A client that reattaches keeps a
     * copy on the heap, and restores the entry unless the key has been removed or overwritten. Such a client allocates
     * while the number or the length of its entries grows.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @param value the buffer that contains the value.
     * @param valueOffset the offset of the value in its buffer, in bytes.
     * @param valueLength the value length in bytes, at most {@link #MAX_VALUE_LENGTH}.
     * @return the position after the write, or a negative {@linkplain OfferResult result code}.
     */
    long putEphemeral(
        DirectBuffer key,
        int keyOffset,
        int keyLength,
        DirectBuffer value,
        int valueOffset,
        int valueLength);

    /**
     * Removes a key on all nodes asynchronously, including the ephemeral values of all its owners.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @return the position after the write, for use with {@link GossipClient#awaitConfirmed}, or a negative
     *     {@linkplain OfferResult result code}.
     */
    long remove(DirectBuffer key, int keyOffset, int keyLength);

    /**
     * Withdraws this client's {@linkplain #putEphemeral ephemeral value} for a key asynchronously, as closing the
     * client would. If the key has another owner, the key stays present, and has that owner's value once the engine has
     * applied the withdrawal. The call has no effect if this client has no such value. Even if the call fails, the
     * client does not restore the value when it reattaches.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @return the position after the write, for use with {@link GossipClient#awaitConfirmed}, or a negative
     *     {@linkplain OfferResult result code}.
     */
    long withdraw(DirectBuffer key, int keyOffset, int keyLength);

    /**
     * Copies the value of a key from the local replica. The result reflects every earlier write of this client, through
     * any of its <code>SharedTable</code> instances.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @param value the destination buffer, which must be expandable or large enough for the value.
     * @param valueOffset the offset in the destination buffer, in bytes.
     * @return the value length in bytes, or {@link #NO_VALUE} if the key is absent.
     * @throws IllegalStateException if the application has closed the client.
     * @throws NotSyncedException if the key is not found, and the node has not copied the tables or its store is full.
     */
    int get(
        DirectBuffer key,
        int keyOffset,
        int keyLength,
        MutableDirectBuffer value,
        int valueOffset);

    /**
     * Delivers the table's existing entries in no particular order, and then its changes. Once a call returns a count
     * below <code>limit</code>, all existing entries have been delivered.
     * <p>
     * A slow reader never causes back pressure. The changed keys wait in the order in which they first changed, and are
     * delivered with their latest values, so each is delivered within one pass over the waiting keys. After falling far
     * behind or after an engine restart, the handler receives the differences in no particular order.
     * <p>
     * The client keeps each watched key on the heap until this object becomes unreachable, so this method allocates
     * while the number of keys grows.
     *
     * @param changeHandler the handler for values and removals.
     * @param limit the maximum number of changes to deliver.
     * @return the number of changes delivered, which is 0 if the client is closed. The work of a call is bounded, so
     *     it returns <code>limit</code> if it has ended early after skipping many entries, such as those of other
     *     tables.
     */
    int poll(ChangeHandler changeHandler, int limit);

    /**
     * Limits {@link #poll} to the keys that start with a prefix. The next poll starts a new snapshot, which finds the
     * keys like {@link #forEach(DirectBuffer, int, int, ChangeHandler)}. The other methods are not affected.
     *
     * @param keyPrefix the buffer that contains the prefix, which is copied.
     * @param prefixOffset the offset of the prefix in its buffer, in bytes.
     * @param prefixLength the prefix length in bytes, or 0 for all keys.
     * @throws IllegalArgumentException if the length is negative.
     */
    void watchPrefix(DirectBuffer keyPrefix, int prefixOffset, int prefixLength);

    /**
     * Limits {@link #poll} to the given keys, instead of any earlier keys or prefix. The next poll starts a new
     * snapshot, which takes time in proportion to the number of keys. This method allocates.
     *
     * @param keys the keys, each of which fills its buffer. They are copied, and need not exist yet.
     * @throws IllegalArgumentException if a key is longer than {@link #MAX_KEY_LENGTH}.
     */
    void watchKeys(Collection<? extends DirectBuffer> keys);

    /**
     * Returns the writer, time and expiry of the value that this object has most recently found with <code>get</code>,
     * or passed to {@link ChangeHandler#onPut}. A handler may call this method.
     * <p>
     * The header is {@linkplain EntryHeader empty} while a handler receives a removal, after a <code>get</code>
     * that has found no value, and after {@link #size()}.
     *
     * @return the header, which changes with the next read.
     */
    EntryHeader header();

    /**
     * Blocks until {@link #poll} may have something to deliver. A change to any table ends the wait.
     *
     * @param timeout the maximum time to wait.
     * @param unit the unit of the timeout.
     * @return true if the caller should poll, or false on timeout, interrupt or close, or if the client has lost its
     *     engine and does not reattach. The interrupt flag is preserved.
     */
    boolean awaitChange(long timeout, TimeUnit unit);

    /**
     * Visits the entries of the local replica in no particular order, including this client's earlier writes. A key
     * that exists during the whole call is visited exactly once, and any other key at most once. The time taken is
     * proportional to the size of this table, including its recently removed keys.
     *
     * @param handler receives each entry through {@link ChangeHandler#onPut}. It may use this table.
     * @return the number of entries visited.
     * @throws IllegalStateException if the application has closed the client.
     * @throws NotSyncedException if the node has not copied the tables yet, or its store is full.
     */
    int forEach(ChangeHandler handler);

    /**
     * Works like {@link #forEach(ChangeHandler)}, but visits only the keys that start with a prefix. The first such
     * call for a table sorts its keys on the heap, and later calls take time in proportion to their result. The sorted
     * keys allocate only when the table has gained keys.
     *
     * @param keyPrefix the buffer that contains the prefix.
     * @param prefixOffset the offset of the prefix in its buffer, in bytes.
     * @param prefixLength the prefix length in bytes.
     * @param handler receives each entry through {@link ChangeHandler#onPut}. It may use this table.
     * @return the number of entries visited.
     * @throws IllegalArgumentException if the length is negative.
     * @throws IllegalStateException if the application has closed the client.
     * @throws NotSyncedException if the node has not copied the tables yet, or its store is full.
     */
    int forEach(DirectBuffer keyPrefix, int prefixOffset, int prefixLength, ChangeHandler handler);

    /**
     * Counts the entries that {@link #forEach} would visit. It reads the engine's count, or else the sorted keys of
     * {@link #forEach(DirectBuffer, int, int, ChangeHandler)}.
     *
     * @return the number of keys.
     * @throws IllegalStateException if the application has closed the client.
     * @throws NotSyncedException if the node has not copied the tables yet, or its store is full.
     */
    int size();

    /**
     * Waits for the initial sync, which copies the existing table entries from other nodes when this node starts. The
     * sync usually takes less than a second, but cannot finish while all discovered nodes are unreachable or
     * this node has no space for the entries. The first nodes of a cluster wait for twice
     * <code>hearsay.probeInterval</code>, but at most <code>hearsay.peerTimeout</code>, so that members can contact a
     * restarted seed. Until the node has the entries, reads cannot report a key as absent, and throw instead.
     * <p>
     * After a reattachment, this method waits until the engine has synced and the client has restored its ephemeral
     * entries. Until then, a client whose engine has restarted reads the previous engine's replica.
     *
     * @param timeout the maximum time to wait, or 0 to check without waiting.
     * @param unit the unit of the timeout.
     * @return true if the initial sync has finished, or false on timeout, interrupt or close. The interrupt flag is
     *     preserved.
     */
    boolean awaitInitialSync(long timeout, TimeUnit unit);

    /**
     * Sets the value of a key on all nodes asynchronously. This method allocates.
     *
     * @param key the key, at most {@link #MAX_KEY_LENGTH} bytes in UTF-8.
     * @param value the value, at most {@link #MAX_VALUE_LENGTH} bytes in UTF-8.
     * @return the position after the write, for use with {@link GossipClient#awaitConfirmed}, or a negative
     *     {@linkplain OfferResult result code}.
     */
    long put(String key, String value);

    /**
     * Removes a key on all nodes asynchronously. This method allocates.
     *
     * @param key the key, at most {@link #MAX_KEY_LENGTH} bytes in UTF-8.
     * @return the position after the write, for use with {@link GossipClient#awaitConfirmed}, or a negative
     *     {@linkplain OfferResult result code}.
     */
    long remove(String key);

    /**
     * Reads the value of a key from the local replica. This method allocates.
     *
     * @param key the key, which is encoded in UTF-8.
     * @return the value decoded from UTF-8, or null if the key is absent.
     * @throws IllegalStateException if the application has closed the client.
     * @throws NotSyncedException if the key is not found, and the node has not copied the tables or its store is full.
     */
    @Nullable String get(String key);
}
