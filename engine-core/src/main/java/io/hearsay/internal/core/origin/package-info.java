/**
 * Data structures for origins, which are the message streams of individual publishers: receive windows with their
 * holes, the index from sequences to log records, and tombstones of evicted origins. All structures are bounded. The
 * callers decide when messages are requested or declared lost and when origins are evicted.
 */
package io.hearsay.internal.core.origin;
