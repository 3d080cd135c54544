/**
 * The file-based implementation of {@link io.hearsay.internal.core.spi.MessageJournal}. JOURNAL-FORMAT.md specifies
 * the file formats.
 * <p>
 * The agent thread queues records in memory and makes no file system calls. The maintenance thread writes, syncs,
 * indexes and removes segments, and serves read requests. Readers in any process can access the files concurrently,
 * and validate everything that they read. The optional dependency Chronicle Bytes is loaded only when a journal is
 * opened.
 */
package io.hearsay.internal.journal;
