/**
 * The entry point of the benchmarks. No production code depends on this module.
 */
package io.hearsay.perf;
