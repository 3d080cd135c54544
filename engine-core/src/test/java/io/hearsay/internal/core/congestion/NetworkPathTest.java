package io.hearsay.internal.core.congestion;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.HOUR_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class NetworkPathTest
{
    private static final int CAPACITY = 64;
    private static final int LENGTH = 1_000;
    private static final long RTT_NS = 40 * MS_NS;
    private static final long INITIAL_WINDOW = Cubic.INITIAL_DATAGRAMS * Cubic.DATAGRAM_LENGTH;

    private final SentPackets packets = new SentPackets(CAPACITY);
    private final NetworkPath path = new NetworkPath(packets, () -> {});
    private final List<Long> resolved = new ArrayList<>();
    private long nowNs = SECOND_NS;
    private long number;
    private int received;

    @Test
    void shouldAlternatePointToPointPushesWithResponses()
    {
        for (int i = 0; i < 5; i++)
        {
            path.onResponded();
            path.onResponseWaiting(nowNs);
            assertFalse(path.isResponseNext(nowNs));
            path.onPushed();
            assertTrue(path.isResponseNext(nowNs));
        }

    }

    @Test
    void shouldResolvePacketsUpToLargestAcknowledged()
    {
        send(3);
        nowNs += RTT_NS;

        ack(2, 2);
        ack(2, 0);

        assertEquals(List.of(1L, 2L), resolved);
        assertEquals(LENGTH, path.inFlight());
        assertEquals(RTT_NS, path.rtt().smoothedNs());
        assertEquals(CAPACITY - 1, packets.freeCount());
    }

    @Test
    void shouldShrinkWindowOnceBytesHaveBeenMissingForQuarterOfRtt()
    {
        send(15);
        nowNs += RTT_NS;
        ack(10, 9);
        assertTrue(path.hasMissing());
        final long window = path.congestionWindow();

        nowNs += RTT_NS / 4 - 1;
        ack(11, 1);
        assertTrue(path.congestionWindow() >= window);
        nowNs++;
        ack(12, 1);
        assertTrue(path.congestionWindow() < window);

        ack(number, 3);
        roundTrip(2);
        assertFalse(path.hasMissing(), "the loss is counted once");
    }

    @Test
    void shouldKeepWindowThatWasNotFullIfLossComesWithoutQueue()
    {
        assertTrue(windowAfterLossBelowFullWindow(RTT_NS + RTT_NS / 20) >= INITIAL_WINDOW);
    }

    @Test
    void shouldShrinkWindowThatWasNotFullIfLossComesWithQueue()
    {
        assertTrue(windowAfterLossBelowFullWindow(2 * RTT_NS) < INITIAL_WINDOW);
    }

    private long windowAfterLossBelowFullWindow(final long rttNs)
    {
        roundTrip(1);
        for (int i = 0; i < 20; i++)
        {
            roundTrip(1, rttNs);
        }
        send(4);
        nowNs += rttNs;
        ack(number, 3);
        roundTrip(1, rttNs);
        return path.congestionWindow();
    }

    @Test
    void shouldNotTreatReorderingAsLoss()
    {
        send(10);
        nowNs += RTT_NS;
        ack(10, 9);
        final long window = path.congestionWindow();
        nowNs += RTT_NS / 8;
        ack(10, 1);

        roundTrip(1);

        assertFalse(path.hasMissing());
        assertTrue(path.congestionWindow() >= window);
    }

    @Test
    void shouldNotTreatLostAcksAsLoss()
    {
        final long window = path.congestionWindow();
        send(10);
        nowNs += RTT_NS;
        received += 9 * LENGTH; // The ACKs of the first nine packets are lost.

        ack(10, 1);

        assertFalse(path.hasMissing());
        assertEquals(window + 10 * LENGTH, path.congestionWindow());
    }

    @Test
    void shouldDetectLossOnlyWhenItOccursAcrossCounterWraparound()
    {
        final long window = path.congestionWindow();
        for (long total = 0; total < (1L << 32) + 10 * LENGTH; total += 7 * LENGTH)
        {
            roundTrip(7);
            resolved.clear();
            assertFalse(path.hasMissing());
        }
        assertEquals(window, path.congestionWindow());

        send(2);
        ack(number, 1);
        assertTrue(path.hasMissing());
    }

    @Test
    void shouldNotGrowWindowByMoreThanWasInFlight()
    {
        final long window = path.congestionWindow();
        send(10);
        nowNs += RTT_NS;

        ack(10, 1_000);

        assertEquals(window + 10 * LENGTH, path.congestionWindow());
    }

    @Test
    void shouldPacePacketsAndStopAtCongestionWindow()
    {
        assertTrue(fill() < path.congestionWindow());

        nowNs += RTT_NS;
        fill();
        nowNs += RTT_NS;
        fill();
        nowNs += RTT_NS;
        fill();

        assertEquals(path.congestionWindow() / LENGTH + 1, path.inFlight() / LENGTH);
    }

    @Test
    void shouldNotPaceByDelayThatHasEnded()
    {
        roundTrip(1, 200 * MS_NS);
        nowNs += HOUR_NS;
        roundTrip(1, MS_NS);

        assertTrue(fill() >= path.congestionWindow());
    }

    @Test
    void shouldChargeDatagramOverheadToAdvertisedWindows()
    {
        final int charged = LENGTH + NetworkPath.DATAGRAM_OVERHEAD;
        path.onWindowUpdate(3 * charged, 2 * charged);

        assertEquals(2 * LENGTH, fill());
        assertTrue(path.canRespond(nowNs));
        send(1);
        assertFalse(path.canRespond(nowNs));
    }

    @Test
    void shouldSendOnePacketIntoAnyOpenWindow()
    {
        path.onWindowUpdate(0, 0);
        assertFalse(path.isOpen() || path.canPush(nowNs) || path.canRespond(nowNs));

        path.onWindowUpdate(1, 1);
        assertTrue(path.isOpen());
        assertEquals(LENGTH, fill());
    }

    @Test
    void shouldRequestAckAfterEachQuarterOfWindow()
    {
        path.onWindowUpdate(8 * LENGTH, 8 * LENGTH);
        for (int i = 1; i <= 6; i++)
        {
            assertEquals(i % 2 == 0, path.needsAck(LENGTH));
            path.onSent(i, LENGTH, i % 2 == 0, nowNs);
        }
    }

    @Test
    void shouldTimeOutAfterThreeProbeTimeoutsWithPacketsInFlight()
    {
        assertFalse(path.isTimedOut(0, nowNs + HOUR_NS));
        send(1);
        final long deadlineNs = nowNs + 3 * path.rtt().timeoutNs();

        assertFalse(path.isTimedOut(0, deadlineNs - 1));
        assertTrue(path.isTimedOut(0, deadlineNs));
        assertFalse(path.isTimedOut(SECOND_NS, deadlineNs));
    }

    @Test
    void shouldStaySuspendedUntilAnotherPacketIsAcknowledged()
    {
        send(5);
        path.onOutage(nowNs);
        path.onControlSent(++number, nowNs);
        nowNs += RTT_NS;

        ack(0, 0);
        assertFalse(path.isResponsive() || path.canPush(nowNs) || path.canRespond(nowNs));

        ack(number, 0);
        assertTrue(path.canPush(nowNs));
        assertFalse(path.hasMissing(), "the packets of the outage are not a further loss");
        assertEquals(List.of(), resolved);
        assertEquals(INITIAL_WINDOW / 2, path.congestionWindow());
        roundTrip(5);
        assertEquals(INITIAL_WINDOW / 2 + 5 * LENGTH, path.congestionWindow());
    }

    @Test
    void shouldResumeWithMinimumWindowIfTheLinkHasOnlyBecomeSlow()
    {
        roundTrip(1);
        send(10);
        nowNs += 10 * RTT_NS;
        path.onOutage(nowNs);

        ack(2, 1);

        assertTrue(path.isResponsive());
        assertFalse(path.canPush(nowNs), "the queue still holds more than the window");
        assertTrue(path.rtt().smoothedNs() > 2 * RTT_NS);
    }

    @Test
    void shouldShrinkWindowForStandingQueueButNotForOneLateAck()
    {
        IntStream.of(10, 20, 40).forEach(this::roundTrip);
        final long window = path.congestionWindow();

        roundTrip(1, 10 * RTT_NS);
        roundTrip(1);
        roundTrip(1, 10 * RTT_NS);
        assertEquals(window, path.congestionWindow());

        roundTrip(1, 10 * RTT_NS);
        assertEquals(window / 2, path.congestionWindow());
    }

    @Test
    void shouldNotMistakeTheSchedulingDelayOfAnOverloadedPeerForAQueue()
    {
        IntStream.of(10, 20, 40).forEach(this::roundTrip);
        final long window = path.congestionWindow();
        path.isPeerOverloaded(true);

        IntStream.range(0, 5).forEach(i -> roundTrip(1, SECOND_NS / 4));
        assertEquals(window, path.congestionWindow());

        IntStream.range(0, 2).forEach(i -> roundTrip(1, SECOND_NS));
        assertEquals(window / 2, path.congestionWindow());
    }

    @Test
    void shouldPostponeTheTimeoutOnlyWhileThePathHasAQueue()
    {
        roundTrip(1);
        IntStream.range(0, 5).forEach(i -> roundTrip(1, SECOND_NS / 2));
        send(1);
        assertFalse(path.isTimedOut(0, nowNs + SECOND_NS));

        roundTrip(1);
        send(1);
        assertTrue(path.isTimedOut(0, nowNs + SECOND_NS));
    }

    @Test
    void shouldTolerateAsMuchReorderingAsItHasSeen()
    {
        send(15);
        nowNs += RTT_NS;
        ack(4, 2);
        ack(4, 2);
        final long window = path.congestionWindow();

        ack(8, 2);
        nowNs += RTT_NS / 2;
        ack(8, 0);
        assertTrue(path.congestionWindow() >= window);

        ack(10, 1);
        nowNs += RTT_NS / 2;
        ack(10, 0);
        assertTrue(path.congestionWindow() < window);
    }

    @Test
    void shouldLearnLongerRttFromAcksOfForgottenControlPackets()
    {
        roundTrip(1);
        final long requestNumber = number + 1;
        for (int i = 0; i < 20; i++)
        {
            path.onControlSent(++number, nowNs);
            nowNs += RTT_NS;
        }

        ack(requestNumber, 0);

        assertTrue(path.rtt().smoothedNs() > RTT_NS);
    }

    @Test
    void shouldReleaseEntriesOfSuspendedPathThatOtherPathsMayNeed()
    {
        send(CAPACITY / 2 + 1);

        path.onOutage(nowNs);

        assertEquals(CAPACITY, packets.freeCount());
    }

    @Test
    void shouldBoundEntriesOfPathThatStaysSuspended()
    {
        send(5);
        path.onOutage(nowNs);
        for (int i = 0; i < 1_000; i++)
        {
            nowNs += SECOND_NS;
            path.onControlSent(++number, nowNs);
        }

        assertEquals(CAPACITY - 4, packets.freeCount());
    }

    @Test
    void shouldBoundControlPacketsOfSilentPeer()
    {
        for (int i = 0; i < 1_000; i++)
        {
            path.onControlSent(++number, nowNs);
        }

        assertEquals(CAPACITY - 4, packets.freeCount());
    }

    @Test
    void shouldWaitWhileSharedPoolIsExhausted()
    {
        final NetworkPath other = new NetworkPath(packets, () -> {});
        send(CAPACITY);
        assertFalse(other.canPush(nowNs));
        other.onControlSent(++number, nowNs);

        path.clear();

        assertTrue(other.canPush(nowNs));
        assertEquals(CAPACITY, packets.freeCount());
    }

    private int fill()
    {
        while (path.canPush(nowNs))
        {
            send(1);
        }
        return path.inFlight();
    }

    private void roundTrip(final int count)
    {
        roundTrip(count, RTT_NS);
    }

    private void roundTrip(final int count, final long rttNs)
    {
        send(count);
        nowNs += rttNs;
        ack(number, count);
    }

    private void send(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            path.onSent(++number, LENGTH, false, nowNs);
        }
    }

    private void ack(final long largest, final int arrivedCount)
    {
        received += arrivedCount * LENGTH;
        path.onAck(largest, received, 0, resolved::add, nowNs);
    }
}
