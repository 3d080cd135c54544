/**
 * Single-threaded JMH benchmarks of packet protection, the client rings, and the agent's send and receive paths with
 * scripted peers. The benchmarks verify that they performed the intended work.
 */
package io.hearsay.perf.micro;
