/**
 * Hearsay and its alternatives as clusters on the loopback interface, behind one interface:
 * {@link io.hearsay.perf.baselines.LoadSystem}. {@link Baselines} starts them by name.
 */
package io.hearsay.perf.baselines;
