/**
 * Sends probes. A probe is a push packet that contains no messages and only solicits an ACK. Probes are used for
 * failure detection, address verification, path MTU discovery and multicast reachability checks.
 */
package io.hearsay.internal.core.probe;
