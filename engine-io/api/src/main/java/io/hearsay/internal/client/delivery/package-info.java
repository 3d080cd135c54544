/** Reads messages, gaps and membership events from a client's delivery ring or from the journal. */
package io.hearsay.internal.client.delivery;
