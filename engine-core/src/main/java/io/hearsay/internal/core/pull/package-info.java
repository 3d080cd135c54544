/**
 * Anti-entropy for messages. Nodes advertise their available sequence ranges in syncs, request missing messages, and
 * serve requests from the log or journal. Messages that no node can provide are reported as gaps, and idle origins are
 * evicted.
 */
package io.hearsay.internal.core.pull;
