/**
 * Adapters for Hearsay, Aeron, JGroups, Hazelcast and plain NIO, which all benchmarks share. Each adapter
 * implements {@link io.hearsay.perf.baselines.Product}, and {@link Baselines} creates them by name.
 */
package io.hearsay.perf.baselines;
