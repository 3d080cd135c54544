/**
 * The message log, a circular off-heap buffer of records, and its reader cursors. Only the agent thread uses these
 * classes. The log is independent of origins and peers; indexes track its contents through an {@link EvictionHandler}.
 */
package io.hearsay.internal.core.log;
