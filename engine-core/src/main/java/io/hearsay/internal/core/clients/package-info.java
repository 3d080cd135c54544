/**
 * The engine's side of client sessions. These classes copy messages from publication rings to the log, and from the log
 * to delivery rings and the journal. Only the agent thread uses them.
 */
package io.hearsay.internal.core.clients;
