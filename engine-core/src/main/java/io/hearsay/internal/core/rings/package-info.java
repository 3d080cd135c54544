/**
 * The shared-memory ring buffers between an engine and its clients: record layouts, message fragmentation and
 * reassembly, and a reader that tolerates untrusted producers. Both the engine and the clients use this package.
 */
package io.hearsay.internal.core.rings;
