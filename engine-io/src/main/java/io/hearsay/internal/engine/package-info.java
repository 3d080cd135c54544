/**
 * The engine's side of shared memory: {@link EngineAgent} serves commands and heartbeats around the protocol's duty
 * cycle. Everything is called by the agent's thread, unless a comment says otherwise. May use
 * <code>io.hearsay.internal.file</code>, <code>io.hearsay.internal.keys</code> and engine-core; knows no sockets and no
 * launcher.
 */
package io.hearsay.internal.engine;
