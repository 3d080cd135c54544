/**
 * Benchmarks of the costs that grow with the cluster: traffic and dissemination time in simulations with hundreds of
 * nodes, and memory per peer, origin and message.
 */
package io.hearsay.perf.scale;
