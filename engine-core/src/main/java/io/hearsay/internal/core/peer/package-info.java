/**
 * The peer table: discovered addresses, per-peer state, address verification, probe scheduling and random peer
 * selection. Addresses are opaque transport handles.
 * <p>
 * A <em>candidate</em> is an address that counts toward the cluster size: it has a live peer, or was recently
 * discovered and may still respond. The <code>failuredetection</code> package decides which peers are live.
 */
package io.hearsay.internal.core.peer;
