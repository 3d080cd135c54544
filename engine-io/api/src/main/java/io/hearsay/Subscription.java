package io.hearsay;

import java.util.concurrent.CompletableFuture;

/** The registration of a listener or request handler. Thread-safe. */
public interface Subscription extends AutoCloseable
{
    /**
     * Returns a future that completes when the subscription has taken full effect:
     * <ul>
     * <li>For {@link Table#watch}, the node has finished its initial sync and the listener has received all existing
     * entries.</li>
     * <li>For {@link Endpoint#serve}, every live member knows that this node serves the endpoint. The future fails
     * like that of a table write if this cannot be confirmed, but the node continues to serve and advertise it.</li>
     * <li>Any other subscription is ready immediately.</li>
     * </ul>
     *
     * @return a future without a timeout. It is cancelled if the subscription is closed first, and fails with a
     *     {@link NodeClosedException} if the node is closed first.
     */
    CompletableFuture<Void> ready();

    /**
     * Ends the subscription and discards its queued events. Does not wait for a callback that has already begun.
     * Repeated calls have no effect.
     */
    @Override
    void close();
}
