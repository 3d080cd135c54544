/**
 * Throughput, latency and regression benchmarks for the systems in {@link io.hearsay.perf.baselines}. The load
 * generator avoids coordinated omission and counts every delivered, lost and duplicated message. {@link Results}
 * formats the measurements.
 */
package io.hearsay.perf.rig;
