package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.simnet.SimulatedNetwork;

/**
 * Runs handshake steps sequentially, each taking a fixed amount of virtual time.
 */
final class SlowWorker implements Handshakes.Worker
{
    private final SimulatedNetwork network;
    private final long stepNs;
    private final int[] stepCount;
    private long busyUntilNs;

    /** @param stepCount a single-element array that counts the executed steps. */
    SlowWorker(final SimulatedNetwork network, final long stepNs, final int[] stepCount)
    {
        this.network = network;
        this.stepNs = stepNs;
        this.stepCount = stepCount;
    }

    @Override
    public void execute(final Runnable step)
    {
        stepCount[0]++;
        busyUntilNs = Math.max(busyUntilNs, network.nowNs()) + stepNs;
        network.schedule(busyUntilNs - network.nowNs(), step);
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
