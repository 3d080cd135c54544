/** Hash functions for digests, and for map keys that come from the network. */
package io.hearsay.internal.core.hash;
