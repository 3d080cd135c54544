/** The declarations and the shared-memory layouts of the counters, status tables and latency histograms. */
package io.hearsay.internal.core.counters;
