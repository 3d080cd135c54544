package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.simnet.SimulatedNetwork;

/** Computes one step after the other, in virtual time. */
final class SlowWorker implements Handshakes.Worker
{
    private final SimulatedNetwork network;
    private final long stepNs;
    private final int[] stepCount;
    private long busyUntilNs;

    /** @param stepCount incremented with each step. */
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
        // there is no file
    }

    @Override
    public void close()
    {
        // there is no thread
    }
}
