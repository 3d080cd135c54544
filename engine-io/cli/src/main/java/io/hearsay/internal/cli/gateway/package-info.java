/**
 * The HTTP gateway, which serves one {@link io.hearsay.Hearsay} node through its public API.
 * <p>
 * A <code>Connection</code> authenticates each request, finds its <code>Route</code>, and passes an
 * <code>Exchange</code> to one of the resources. An exchange and its streams belong to the connection's event loop.
 * Calls that can block run on other threads, and return to the event loop with their results.
 */
package io.hearsay.internal.cli.gateway;
