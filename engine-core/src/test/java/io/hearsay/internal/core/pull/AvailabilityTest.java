package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.agent.ComponentFixture;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AvailabilityTest
{
    private static final long NEXT = 10;

    private final ComponentFixture fixture = new ComponentFixture(new Settings());
    private final Peer first = fixture.addPeer(1);
    private final Peer second = fixture.addPeer(2);
    private final Availability availability = new Availability();

    @Test
    void shouldKeepAdvertiserThatRetainsOlderMessages()
    {
        availability.onPeerStatus(first, 5, 50, NEXT);
        availability.onPeerStatus(second, 30, 60, NEXT);

        assertSame(first, availability.advertiser());
        assertTrue(availability.isAdvertised(NEXT));
    }

    @Test
    void shouldReturnToDisplacedAdvertiserIfCurrentAdvertiserEvictsMessages()
    {
        availability.onPeerStatus(first, 5, 50, NEXT);
        availability.onPeerStatus(second, 8, 50, NEXT);
        assertSame(second, availability.advertiser());

        availability.onPeerStatus(second, 30, 60, NEXT);

        assertSame(first, availability.advertiser());
        assertTrue(availability.isAdvertised(NEXT));
    }

    @Test
    void shouldNotReturnToAdvertiserThatHasAlsoEvictedMessages()
    {
        availability.onPeerStatus(first, 5, 50, NEXT);
        availability.onPeerStatus(second, 8, 50, NEXT);
        availability.onPeerStatus(first, 51, 50, NEXT);

        availability.onPeerStatus(second, 51, 50, NEXT);

        assertFalse(availability.hasAdvertiser(NEXT));
    }

    @Test
    void shouldLimitAdvertisedRangeToPublisherStatus()
    {
        availability.onPeerStatus(first, 5, 1_000, NEXT);

        availability.onPublisherStatus(20, 50);

        assertEquals(50, availability.advertisedUpTo(NEXT, 0));
        assertEquals(19, availability.unavailableUpTo());
    }
}
