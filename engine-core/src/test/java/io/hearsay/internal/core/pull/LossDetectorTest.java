package io.hearsay.internal.core.pull;

import java.util.List;

import io.hearsay.internal.core.agent.ComponentFixture;
import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.HOUR_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LossDetectorTest
{
    private static final long GRACE_NS = EngineOption.PROBE_INTERVAL.defaultValue();
    private static final long TIMEOUT_NS = ProtocolParameters.GAP_TIMEOUT_NS;

    private final ComponentFixture fixture = new ComponentFixture(new Settings());
    private final NodeComponents node = fixture.node;
    private final Availability availability = new Availability();
    private final LossDetector detector =
        new LossDetector(node.env, node.store, node.peers, availability, new GapWarnings(node.env, false));
    private final Origin origin = fixture.addStream(9);
    private final Peer other = fixture.addPeer(3);
    private int attempts = 3;

    LossDetectorTest()
    {
        fixture.addPeer(9);
    }

    @Test
    void shouldWaitTwiceAsLongWhileAPeerIsUnreachable()
    {
        node.peers.detector().remove(other);
        publisherStatus(6, 10);
        assertFalse(checkAfter(0));
        assertFalse(checkAfter(GRACE_NS - 1));

        assertTrue(checkAfter(1));
    }

    @Test
    void shouldDeclareMessagesLostAfterGraceIfPublisherNoLongerHasThem()
    {
        publisherStatus(6, 10);
        assertFalse(checkAfter(0));
        assertFalse(checkAfter(GRACE_NS / 2 - 1));

        assertTrue(checkAfter(1));

        assertEquals(List.of("1-5"), fixture.gaps());
        assertEquals(5, origin.window.contiguous());
        assertEquals(5, fixture.count(CounterDescriptor.GAPS_DECLARED));
    }

    @Test
    void shouldSkipGraceIfPublisherIsOnlyPeer()
    {
        node.peers.removeIf((id) -> id == other.id());
        publisherStatus(6, 10);

        assertTrue(checkAfter(0));
    }

    @Test
    void shouldNotDeclareReceivedOrAdvertisedMessagesLost()
    {
        fixture.append(origin, 3, 0, RecordDescriptor.HELD);
        publisherStatus(11, 10);
        availability.onPeerStatus(other, 7, 10, 1);
        checkAfter(0);

        assertTrue(checkAfter(GRACE_NS));
        assertFalse(checkAfter(0), "A gap must follow the release of the messages before it");
        fixture.node.store.releaseNext(origin);
        assertTrue(checkAfter(0));
        assertFalse(checkAfter(GRACE_NS));

        assertEquals(List.of("1-2", "4-6"), fixture.gaps());
    }

    @Test
    void shouldTimeOutOnlyMessagesThatWereKnownAtStall()
    {
        publisherStatus(1, 10);
        checkAfter(0);
        publisherStatus(1, 20);
        assertFalse(checkAfter(TIMEOUT_NS - 1));

        assertTrue(checkAfter(1));
        assertFalse(checkAfter(0));

        assertEquals(List.of("1-10"), fixture.gaps());
    }

    @Test
    void shouldTimeOutAdvertisedMessagesThatNeverArrive()
    {
        publisherStatus(11, 10);
        availability.onPeerStatus(other, 1, 10, 1);
        checkAfter(0);
        assertFalse(checkAfter(TIMEOUT_NS - 1));

        assertTrue(checkAfter(1));

        assertEquals(List.of("1-10"), fixture.gaps());
    }

    @Test
    void shouldNotTimeOutWhileStreamAdvances()
    {
        publisherStatus(1, 10);
        for (int sequence = 1; sequence < 10; sequence++)
        {
            assertFalse(checkAfter(0) || checkAfter(TIMEOUT_NS - 1));
            fixture.append(origin, sequence, 0, 0);
            detector.restartTimeout();
        }
    }

    @Test
    void shouldNotMistakeLocalPauseForLoss()
    {
        publisherStatus(1, 10);
        attempts = 2;
        checkAfter(0);

        assertFalse(checkAfter(HOUR_NS));
    }

    @Test
    void shouldReportUnverifiedMessagesOnceWithoutMovingWindow()
    {
        for (int i = 0; i < 2; i++)
        {
            availability.onPeerStatus(other, 1, 1_000, 1);
            checkAfter(0);
            assertTrue(checkAfter(TIMEOUT_NS));
        }

        assertEquals(List.of("1-1000"), fixture.gaps());
        assertEquals(1, origin.window.nextMissing(1));
        assertEquals(
            0, availability.advertisedUpTo(1, origin.sync.reportedUpTo()), "the messages are no longer requested");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportUnverifiedMessagesAgainAfterLateMessage(final boolean isHeld)
    {
        availability.onPeerStatus(other, 1, 5, 1);
        checkAfter(0);
        assertTrue(checkAfter(TIMEOUT_NS));

        fixture.append(origin, isHeld ? 3 : 1, 0, isHeld ? RecordDescriptor.HELD : 0);
        if (isHeld)
        {
            checkAfter(0);
            assertTrue(checkAfter(TIMEOUT_NS));
            assertEquals(5, fixture.count(CounterDescriptor.GAPS_DECLARED), "The report still covers the first hole");
            node.store.releaseNext(origin);
        }
        detector.restartTimeout();
        checkAfter(0);

        assertTrue(checkAfter(TIMEOUT_NS));
        assertEquals(isHeld ? List.of("1-5", "1-2", "4-5") : List.of("1-5", "2-5"), fixture.gaps());
    }

    /** Applications have reacted to the false report before the messages were published. */
    @Test
    void shouldReportRealLossAgainIfPublisherRefutesUnverifiedReport()
    {
        availability.onPeerStatus(other, 1, 1_000, 1);
        checkAfter(0);
        assertTrue(checkAfter(TIMEOUT_NS));

        publisherStatus(6, 10);
        checkAfter(0);
        assertTrue(checkAfter(GRACE_NS));

        assertEquals(List.of("1-1000", "1-5"), fixture.gaps());
        assertEquals(1_005, fixture.count(CounterDescriptor.GAPS_DECLARED));
    }

    @Test
    void shouldNotMoveWindowUntilGapCanBeReported()
    {
        publisherStatus(6, 10);
        final LogCursor cursor = fixture.fillLog();
        checkAfter(0);
        assertFalse(checkAfter(GRACE_NS));
        assertEquals(0, origin.window.contiguous());

        node.store.log().remove(cursor);

        assertTrue(checkAfter(0));
    }

    private void publisherStatus(final long first, final long highest)
    {
        origin.onPublisherStatus(highest, fixture.nowNs());
        availability.onPublisherStatus(first, highest);
    }

    private boolean checkAfter(final long ns)
    {
        fixture.advance(ns);
        final long advertised = availability.advertisedUpTo(origin.window.contiguous() + 1, origin.sync.reportedUpTo());
        return detector.check(origin, Math.max(origin.window.highest(), advertised), attempts);
    }
}
