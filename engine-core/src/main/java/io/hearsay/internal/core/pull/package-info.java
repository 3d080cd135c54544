/**
 * Anti-entropy for messages and the replicated table. Nodes advertise their message ranges and table digests, request
 * missing data, and respond from the log, journal or table. Messages that no node can provide are reported as gaps,
 * and idle origins expire. Owned by the agent's thread.
 */
package io.hearsay.internal.core.pull;
