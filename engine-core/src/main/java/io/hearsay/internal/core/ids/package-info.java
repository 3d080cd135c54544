/**
 * Hash functions for topic names and for untrusted map keys received from the network.
 */
package io.hearsay.internal.core.ids;
