/**
 * The shared-memory files through which an engine communicates with clients and tools: their layouts, their mappings
 * and the engine directory.
 * <p>
 * <code>engine.dat</code>, <code>client-&lt;id&gt;.dat</code> and <code>table.dat</code> are memory-mapped, and a
 * running engine holds a lock on <code>engine.lock</code>. The code that opens a mapping must close it, but only when
 * no thread can access its buffers. Embedded clients and clients in other processes use the same code, and each side
 * validates the data that the other side writes.
 */
package io.hearsay.internal.shm;
