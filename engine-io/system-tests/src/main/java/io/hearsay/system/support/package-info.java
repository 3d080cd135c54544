/** Network namespaces and builds of other commits, which the system tests and the benchmarks share. */
package io.hearsay.system.support;
