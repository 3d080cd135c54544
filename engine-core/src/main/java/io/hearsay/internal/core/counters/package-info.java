/**
 * Counters, status tables and latency histograms, and their layout in shared memory. {@link CounterDescriptor} declares
 * every counter. Each value has one writer at a time, usually the agent's thread. Any thread or process may read it.
 */
package io.hearsay.internal.core.counters;
