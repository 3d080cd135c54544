/**
 * The receive path. It validates and decrypts packets, dispatches them by type, appends new messages to the log, and
 * schedules ACKs.
 */
package io.hearsay.internal.core.receive;
