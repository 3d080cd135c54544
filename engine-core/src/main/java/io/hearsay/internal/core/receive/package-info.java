/**
 * The receive path. It validates and decrypts packets, dispatches them by type, appends new messages to the log, and
 * sends ACKs. It also detects node ID conflicts.
 */
package io.hearsay.internal.core.receive;
