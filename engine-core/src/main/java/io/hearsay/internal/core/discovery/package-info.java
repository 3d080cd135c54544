/**
 * Decides which addresses this node contacts, from the results of discovery and from the member list. The runtime
 * module implements the discovery sources.
 */
package io.hearsay.internal.core.discovery;
