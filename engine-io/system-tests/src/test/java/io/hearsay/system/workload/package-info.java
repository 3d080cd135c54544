/** The client applications that both the simulation and the fault tests on real processes run. */
package io.hearsay.system.workload;
