/**
 * Adapters that run Hearsay, Aeron, JGroups, scalecube and plain NIO clusters on the loopback interface. Each adapter
 * implements {@link io.hearsay.perf.baselines.LoadSystem}, and {@link Baselines} creates them by name.
 */
package io.hearsay.perf.baselines;
