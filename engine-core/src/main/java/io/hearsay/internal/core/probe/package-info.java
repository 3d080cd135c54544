/**
 * Sends probes, which are empty pushes that the receiver acknowledges. Probes are used for failure detection, address
 * verification, path MTU discovery and multicast reachability.
 */
package io.hearsay.internal.core.probe;
