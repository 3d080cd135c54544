/**
 * Holds the components that all parts of one node's protocol implementation share, such as its identity and the
 * packet sender. Only the agent thread may use these components.
 */
package io.hearsay.internal.core.node;
