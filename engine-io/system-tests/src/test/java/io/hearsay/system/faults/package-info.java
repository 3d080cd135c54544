/**
 * Fault tests on real processes in Linux network namespaces. Each process records its operations and observations, and
 * the simulator's checkers validate the combined history.
 */
package io.hearsay.system.faults;
