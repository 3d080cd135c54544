/** Measures roles and counters on real processes. */
package io.hearsay.perf.coordination;
