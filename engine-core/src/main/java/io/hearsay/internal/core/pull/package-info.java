/**
 * Implements repair and anti-entropy. Each node advertises the status of its streams, and pulls the messages that it is
 * missing from the log or journal of a peer. Messages that no node can provide are reported to clients as lost. This
 * package also decides where a new stream starts.
 */
package io.hearsay.internal.core.pull;
