/** Compares Hearsay with other products as a new user runs them: one process per node, and default settings. */
package io.hearsay.perf.defaults;
