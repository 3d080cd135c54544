/**
 * Implements anti-entropy, which recovers missed messages. Each node advertises the sequence numbers that it can
 * provide, and requests the messages that it is missing. Requests are served from the in-memory log or the on-disk
 * journal. Messages that no node can provide are reported to clients as lost. This package also discards the state of
 * idle publishers.
 */
package io.hearsay.internal.core.pull;
