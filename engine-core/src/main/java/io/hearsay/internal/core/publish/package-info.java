/** Accepts messages from clients and from the engine itself, and appends them to the log in batches. */
package io.hearsay.internal.core.publish;
