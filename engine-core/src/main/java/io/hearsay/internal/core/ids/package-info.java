/**
 * Hash functions for identifiers: topic numbers, and map keys that come from the network.
 */
package io.hearsay.internal.core.ids;
