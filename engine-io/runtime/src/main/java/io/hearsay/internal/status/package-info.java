/**
 * Reads and formats the status of a running or terminated engine: counters, members, peers, origins, clients, latencies
 * and errors. The engine's files are mapped read-only, and their content is treated as untrusted.
 */
package io.hearsay.internal.status;
