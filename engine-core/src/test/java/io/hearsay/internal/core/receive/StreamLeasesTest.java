package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class StreamLeasesTest
{
    private static final long DURATION_NS = 5_000 * CycleClock.MS_NS;

    private final CycleClock clock = new CycleClock(() -> 0);
    private final PeerTable peers = new NodeComponents(new NodeFixture().context(new Settings())).peers;
    private final StreamLeases leases = new StreamLeases(clock, peers.detector(), DURATION_NS, (id) -> {});
    private final Peer publisher = peers.onPacket(3, 9, 100, 0);

    @BeforeEach
    void startClock()
    {
        clock.update(CycleClock.START_NS, 0);
    }

    @Test
    void shouldKeepLeaseWhilePacketsArrive()
    {
        leases.onStatus(publisher);
        run(DURATION_NS - 1);
        leases.onPacket(publisher);

        run(DURATION_NS - 1);
        assertTrue(hasLease());
        run(1);
        assertFalse(hasLease());
    }

    @Test
    void shouldNotRenewLeaseOfSuspectedPublisher()
    {
        leases.onStatus(publisher);
        run(DURATION_NS - 1);
        peers.detector().suspect(publisher, clock.nowNs());

        leases.onPacket(publisher);

        run(1);
        assertFalse(hasLease());
    }

    @Test
    void shouldRequireStatusAtFirstContactAndAfterExpiry()
    {
        leases.onPacket(publisher);
        assertFalse(hasLease());

        leases.onStatus(publisher);
        run(DURATION_NS);
        leases.onPacket(publisher);
        assertFalse(hasLease());

        leases.onStatus(publisher);
        assertTrue(hasLease());
    }

    @Test
    void shouldNotGrantLeaseForStatusThatWaitedDuringLongPause()
    {
        leases.onStatus(publisher);
        pause(DURATION_NS);

        leases.onStatus(publisher);

        assertFalse(hasLease());
    }

    @Test
    void shouldNotShortenLeaseWhenPacketMayHaveWaited()
    {
        pause(DURATION_NS / 2);
        publisher.extendStreamLease(clock.nowNs() + DURATION_NS);

        leases.onPacket(publisher);

        run(DURATION_NS - 1);
        assertTrue(hasLease());
    }

    private void pause(final long durationNs)
    {
        clock.update(clock.nowNs() + durationNs, 0);
    }

    private void run(final long durationNs)
    {
        pause(durationNs);
        clock.onPolled(true, false);
    }

    private boolean hasLease()
    {
        return publisher.hasStreamLease(clock.nowNs());
    }
}
