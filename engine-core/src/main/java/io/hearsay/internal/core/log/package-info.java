/**
 * Contains the message log, which is a circular off-heap buffer of records, and the cursors that read it. The log has
 * no knowledge of publishers or peers. External indexes of the log learn about evicted records through an
 * {@link EvictionHandler}. Only the engine's agent thread uses these classes.
 */
package io.hearsay.internal.core.log;
