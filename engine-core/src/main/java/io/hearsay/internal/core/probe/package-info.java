/**
 * Sends the probes for liveness, address ownership, path MTU and multicast reachability, and exchanges suspicions with
 * other nodes.
 */
package io.hearsay.internal.core.probe;
