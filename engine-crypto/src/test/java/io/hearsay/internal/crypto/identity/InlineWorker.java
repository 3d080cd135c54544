package io.hearsay.internal.crypto.identity;

/**
 * Runs each handshake step immediately on the calling thread.
 */
final class InlineWorker implements Handshakes.Worker
{
    @Override
    public void execute(final Runnable step)
    {
        step.run();
    }

    @Override
    public void onAdopted(final TrustList list)
    {
        // Simulations do not persist the trust list.
    }

    @Override
    public void close()
    {
        // This worker has no thread to stop.
    }
}
