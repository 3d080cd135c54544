/**
 * Fault scenarios on the production startup path. A {@code Cluster} runs an {@code Application} on each node and
 * records a history for the checkers. {@code RandomScenario} implements swarm testing (Groce et al., ISSTA 2012): each
 * seed uses only a random subset of the fault types. See SIMULATION.md.
 */
package io.hearsay.system.swarm;
