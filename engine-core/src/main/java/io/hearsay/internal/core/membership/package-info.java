/**
 * Cluster membership: the member list and its events, the addresses of seeds and members, graceful departure,
 * probes, and the verification of signed member records.
 */
package io.hearsay.internal.core.membership;
