/**
 * Cluster membership: the member list and its events, the addresses of seeds and members, graceful departure, and
 * distribution of the trust list.
 */
package io.hearsay.internal.core.membership;
