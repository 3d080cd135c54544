/**
 * The implementation of {@link io.hearsay.Hearsay} on top of the polling API. {@link io.hearsay.internal.node.Node}
 * creates the topics, tables and endpoints, and its conductor polls the engine and passes events to callback threads.
 */
package io.hearsay.internal.node;
