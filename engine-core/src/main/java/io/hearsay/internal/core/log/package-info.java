/**
 * The message log, which is a circular off-heap buffer of records, with its cursors, index and budget, and the state of
 * each stream. Only the engine's agent thread uses these classes.
 */
package io.hearsay.internal.core.log;
