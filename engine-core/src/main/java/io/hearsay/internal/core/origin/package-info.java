/**
 * Data structures for origins, which are the message streams of individual publishers. Receive windows track which
 * messages are missing. An index maps sequence numbers to log records. Tombstones record the highest sequence number of
 * each evicted origin.
 * <p>
 * All structures are bounded in size. The callers decide when to request messages, declare them lost and evict origins.
 */
package io.hearsay.internal.core.origin;
