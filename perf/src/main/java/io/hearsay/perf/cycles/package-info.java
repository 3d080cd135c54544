/** Measures the CPU time of single duty cycles. */
package io.hearsay.perf.cycles;
