/**
 * Files that an engine and its clients share: layouts (<code>XxxDescriptor</code>), mappings and the directory.
 * <p>
 * <code>engine.dat</code> and <code>client-&lt;id&gt;.dat</code> are mapped memory; the lock on
 * <code>engine.lock</code> shows that the engine lives. A mapping is closed by its opener, once nobody can access its
 * buffers. Engine and client run the same code, in one process or two, and neither trusts what the other wrote. May use
 * Agrona and the file system; knows neither agents nor the protocol.
 */
package io.hearsay.internal.shm;
