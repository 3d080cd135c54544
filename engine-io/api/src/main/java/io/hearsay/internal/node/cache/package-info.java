/** The invalidation of a node's local caches, and the lease that limits how stale they can be. */
package io.hearsay.internal.node.cache;
