/** Pushes local and relayed messages from the log to peers, and prompts members that are behind to pull. */
package io.hearsay.internal.core.push;
