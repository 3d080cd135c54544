package io.hearsay.internal.core.receive;

import java.util.function.LongConsumer;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.failuredetection.FailureDetector;
import io.hearsay.internal.core.peer.Peer;

/**
 * Decides for how long this node's view of a peer's broadcast stream is current. A publisher stops waiting for a member
 * after {@code peerTimeout} without contact, and can then confirm messages that the member does not know. The view is
 * therefore covered by a lease (Gray and Cheriton, 1989), which a status from the publisher grants and any packet from
 * the publisher renews while the failure detector does not suspect it.
 * <p>
 * A lease runs in real time, from the earliest time at which the packet can have arrived. The failure detector is not
 * suitable for this purpose, because it discounts local pauses and the publisher does not.
 */
public final class StreamLeases
{
    private final CycleClock clock;
    private final FailureDetector<Peer> detector;
    private final long durationNs;
    private final LongConsumer onRegained;

    /**
     * Creates the leases.
     *
     * @param onRegained receives the publisher's ID when a lease begins again after it has expired.
     */
    public StreamLeases(
        final CycleClock clock,
        final FailureDetector<Peer> detector,
        final long peerTimeoutNs,
        final LongConsumer onRegained)
    {
        this.onRegained = onRegained;
        this.clock = clock;
        this.detector = detector;
        durationNs = peerTimeoutNs;
    }

    /** Grants the lease, because the publisher has sent the status of its broadcast stream. */
    void onStatus(final Peer publisher)
    {
        if (publisher.hasExpiredStreamLease(clock.nowNs()))
        {
            onRegained.accept(publisher.id());
        }
        publisher.extendStreamLease(clock.nowNs() - clock.receiveDelayNs() + durationNs);
    }

    /** Renews the lease unless it has expired. */
    void onPacket(final Peer publisher)
    {
        if (publisher.hasStreamLease(clock.nowNs()) && !detector.needsRoundTrip(publisher))
        {
            onStatus(publisher);
        }
    }
}
