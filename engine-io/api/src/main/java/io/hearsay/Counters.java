package io.hearsay;

import java.time.Duration;

import org.jspecify.annotations.NullMarked;

/**
 * Cluster-wide totals by key, which restart from 0 in each fixed window of time:
 * <pre>{@code
 * Counters hits = node.counters("hits", Duration.ofMinutes(1));
 * if (hits.add(user, 1) > 1_000) reject();
 * }</pre>
 * Each node counts locally, and sends its changed shares to the other members several times per second and when it
 * closes. A total therefore includes all additions through this node, and trails those of other nodes slightly.
 * Windows are aligned to the clock.
 * <p>
 * All methods are thread-safe, and none blocks or waits for the network. A new node knows no totals until it has copied
 * the cluster's tables, so call {@link Hearsay#awaitInitialSync} before you count.
 */
@NullMarked
public interface Counters
{
    /**
     * Returns the name that, together with the window, identifies these counters on all nodes.
     *
     * @return the name.
     */
    String name();

    /**
     * Returns the length of a window.
     *
     * @return the length.
     */
    Duration window();

    /**
     * Adds to a key's total in the current window.
     *
     * @param key   the key, up to 256 bytes in UTF-8.
     * @param delta the amount, which may be negative.
     * @return the cluster's total as this node knows it, including this addition. It saturates instead of overflowing.
     * @throws IllegalArgumentException if the key is too long, or contains an unpaired surrogate.
     * @throws IllegalStateException if the node has not been started.
     * @throws NodeClosedException if the node is closed.
     * @throws NotAuthorizedException if the node may not write tables.
     * @throws NotSyncedException if the node has not copied the cluster's tables yet, or is missing entries because its
     *     store is full. Nothing is added then.
     * @throws TableFullException if the key is new in this window, and the cluster's counters have reached their limit
     *     of a sixteenth of <code>hearsay.tableLength</code>. Nothing is added then.
     */
    long add(String key, long delta);

    /**
     * Returns a key's total in the current window.
     *
     * @param key the key.
     * @return the cluster's total as this node knows it, which is 0 for a key that has not been counted.
     * @throws IllegalStateException if the node has not been started.
     * @throws NodeClosedException if the node is closed.
     * @throws NotSyncedException if the node has not copied the cluster's tables yet, or is missing entries because its
     *     store is full.
     */
    long get(String key);
}
