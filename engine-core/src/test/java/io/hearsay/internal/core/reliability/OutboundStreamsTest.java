package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.agent.ComponentFixture;
import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.log.SendWindow;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.wire.AckFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.HOUR_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OutboundStreamsTest
{
    private static final long TIMEOUT_NS = EngineOption.DELIVERY_TIMEOUT.defaultValue();
    private static final int LENGTH = 1_000;

    private ComponentFixture fixture;
    private OutboundStreams streams;
    private BroadcastStream broadcast;
    private SendWindow window;

    OutboundStreamsTest()
    {
        start(new Settings().set(EngineOption.LOG_LENGTH, 64 * 1024));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 65, 200})
    void shouldConfirmUpToLowestAckAtAnyClusterSize(final int memberCount)
    {
        final Peer slow = fixture.addPeer(0);
        for (int id = 1; id < memberCount; id++)
        {
            fixture.addPeer(id);
        }
        publish(5);
        for (int id = 1; id < memberCount; id++)
        {
            ack(fixture.node.peers.find(id), 5, 0);
        }
        assertOutcomes(0, 0);

        ack(slow, 3, 0);

        assertOutcomes(3, 0);
        assertEquals(3, window.released());
        assertEquals(memberCount + 1, broadcast.memberCountAfter(broadcast.settledNumber()));
        assertSame(slow, broadcast.slowest());
        assertEquals(2, streams.unconfirmedCount());
    }

    @Test
    void shouldAwaitMemberThatHasPartOfBatch()
    {
        final Peer complete = fixture.addPeer(3);
        final Peer partial = fixture.addPeer(4);
        publish(broadcast.origin(), 3, 0);

        ack(complete, 3, 0);
        ack(partial, 2, 0);

        assertOutcomes(0, 0);
        assertSame(partial, broadcast.awaitedMember());
    }

    @Test
    void shouldNotConfirmSkippedMessages()
    {
        final Peer member = fixture.addPeer(3);
        publish(5);

        ack(member, 5, 2);

        assertOutcomes(3, 2);
        assertEquals(2, broadcast.lastUnconfirmed());
    }

    @Test
    void shouldIgnoreAckOfUnpublishedMessage()
    {
        final Peer member = fixture.addPeer(3);
        publish(2);

        ack(member, 3, 0);

        assertOutcomes(0, 0);
        assertEquals(1, fixture.count(CounterDescriptor.REJECTED_MISDIRECTED));
    }

    @Test
    void shouldTimeOutOnlyWhenMemberStopsMakingProgress()
    {
        final Peer member = fixture.addPeer(3);
        run(HOUR_NS);
        publish(5);
        for (int sequence = 1; sequence <= 3; sequence++)
        {
            run(TIMEOUT_NS - MS_NS);
            ack(member, sequence, 0);
        }
        run(TIMEOUT_NS - MS_NS);
        assertOutcomes(3, 0);

        run(MS_NS);

        assertOutcomes(3, 2);
        run(MS_NS);
        assertEquals(5, window.released());
    }

    @Test
    void shouldNotTimeOutMemberThatAdvertisesZeroWindow()
    {
        final Peer member = fixture.addPeer(3);
        publish(1);
        for (int i = 0; i < 5; i++)
        {
            run(TIMEOUT_NS / 2);
            ack(member, 0, 0, AckFlyweight.NONE, 0);
        }

        assertOutcomes(0, 0);
    }

    @Test
    void shouldLetSilentMemberHoldReceiptsButNotRetention()
    {
        final Peer silent = fixture.addPeer(3);
        final Peer member = fixture.addPeer(4);
        publish(5);
        ack(member, 5, 0);
        run(1_000 * MS_NS);
        assertEquals(0, window.released(), "the member is slow but not silent");

        silent.path().onOutage(fixture.nowNs());
        run(MS_NS);
        assertEquals(5, window.released());
        assertOutcomes(0, 0);

        markFailed(silent);
        run(0);
        assertOutcomes(5, 0);
        assertEquals(2, broadcast.memberCountAfter(broadcast.settledNumber()));
    }

    @Test
    void shouldRetainForStalledMemberUntilItHasBeenSilentForOneSecond()
    {
        final Peer lossy = fixture.addPeer(3);
        final Peer member = fixture.addPeer(4);
        publish(5);
        ack(member, 5, 0);
        run(700 * MS_NS);
        lossy.broadcastProgress().onReceived(2, fixture.nowNs());
        lossy.path().onOutage(fixture.nowNs());

        run(990 * MS_NS);
        assertEquals(0, window.released());
        run(10 * MS_NS);
        assertEquals(5, window.released());
    }

    @Test
    void shouldSettleEvictedMessagesThatSilentMemberNeverReceived()
    {
        final Peer silent = fixture.addPeer(3);
        final Peer member = fixture.addPeer(4);
        publish(1);
        silent.path().onOutage(fixture.nowNs());
        run(1_000 * MS_NS);
        for (int sequence = 2; sequence <= 100; sequence++)
        {
            publish(1);
            ack(member, sequence, 0);
        }
        assertEquals(100, streams.unconfirmedCount());

        ack(silent, 10, 0);
        assertOutcomes(10, 0);
        run(TIMEOUT_NS);
        assertOutcomes(10, 90);
    }

    @Test
    void shouldNotExpireRecentMessagesBecauseTheyWereEvicted()
    {
        final Peer silent = fixture.addPeer(3);
        final Peer member = fixture.addPeer(4);
        publish(1);
        ack(member, 1, 0);
        silent.path().onOutage(fixture.nowNs());
        run(TIMEOUT_NS);
        for (int sequence = 2; sequence <= 100; sequence++)
        {
            publish(1);
            ack(member, sequence, 0);
        }

        assertOutcomes(0, 1);
    }

    @Test
    void shouldKeepMessagesWhileAllMembersAreSilent()
    {
        final Peer silent = fixture.addPeer(3);
        publish(5);
        silent.path().onOutage(fixture.nowNs());

        run(TIMEOUT_NS / 2);

        assertEquals(0, window.released());
    }

    @Test
    void shouldStartNewMemberBeforeOldestUnsettledMessage()
    {
        final Peer member = fixture.addPeer(3);
        publish(5);
        ack(member, 2, 0);

        assertEquals(2, fixture.addPeer(4).broadcastProgress().start());

        ack(member, 5, 0);
        assertOutcomes(2, 0);
    }

    @Test
    void shouldMoveRetentionBackAsFarAsLogAllowsForReturningMember()
    {
        final Peer returning = fixture.addPeer(3);
        final Peer member = fixture.addPeer(4);
        markFailed(returning);
        for (int sequence = 1; sequence <= 100; sequence++)
        {
            publish(1);
            ack(member, sequence, 0);
        }
        assertEquals(100, window.released());

        fixture.node.peers.onAck(returning, returning.address(), 1, true, fixture.nowNs());
        run(0);
        assertTrue(window.released() > 0 && window.released() < 80, "released " + window.released());
        for (long sequence = window.released() + 1; sequence <= 100; sequence++)
        {
            assertTrue(fixture.node.store.index().get(broadcast.origin().index(), sequence) >= 0);
        }

        ack(returning, 90, 0);
        assertEquals(90, window.released());
        ack(returning, 100, 0);
        assertEquals(0, fixture.node.store.budget().outbound());
        assertOutcomes(100, 0);
    }

    @Test
    void shouldKeepUnacknowledgedMessagesWhileLogWraps()
    {
        fixture.addPeer(3);
        publish(3);
        final Origin other = fixture.addStream(9);

        for (int sequence = 1; sequence <= 500; sequence++)
        {
            assertTrue(fixture.append(other, sequence, LENGTH, 0));
        }

        assertEquals(3, broadcast.origin().retainedCount());
    }

    @Test
    void shouldRetainMessagesForFirstPeer()
    {
        publish(2);
        run(TIMEOUT_NS / 2);

        final Peer member = fixture.addPeer(3);
        assertEquals(0, member.broadcastProgress().start());
        ack(member, 2, 0);

        assertOutcomes(2, 0);
    }

    @Test
    void shouldLogOnceIfNoPeerAppears()
    {
        publish(2);
        run(TIMEOUT_NS);
        publish(1);

        assertOutcomes(0, 3);
        assertEquals(3, streams.unconfirmedCount());
        assertEquals(1, fixture.environment.errors.size());
    }

    @Test
    void shouldNotConfirmBelowMinMembers()
    {
        start(new Settings());
        fixture.node.counters.set(EngineField.REQUIRED_MEMBERS, 3);
        final Peer member = fixture.addPeer(3);
        publish(1);
        ack(member, 1, 0);
        assertEquals(1, broadcast.lastUnconfirmed());

        final Peer other = fixture.addPeer(4);
        publish(1);
        ack(member, 2, 0);
        ack(other, 2, 0);
        assertOutcomes(1, 0);
        assertEquals(1, broadcast.lastUnconfirmed());
    }

    @Test
    void shouldRetainBestEffortMessagesWithoutDelayingReceipts()
    {
        final Peer member = fixture.addPeer(3);
        publish(broadcast.origin(), RecordDescriptor.BEST_EFFORT);
        assertFalse(streams.hasUnsettled());
        assertEquals(0, window.released());

        ack(member, 1, 0);

        assertEquals(1, window.released());
        assertOutcomes(0, 0);
    }

    @Test
    void shouldReportUnacknowledgedPointToPointMessagesWhenDestinationLeaves()
    {
        final Peer destination = fixture.addPeer(3);
        fixture.addPeer(4);
        final Origin origin = fixture.node.store.origins().addPointToPoint(NodeFixture.NODE_ID, 3, true, 0);
        publish(origin, 0);
        publish(origin, 0);
        ack(destination, 0, 0, Origin.MAX_SEQUENCE + 1, LENGTH);
        assertOutcomes(1, 0);

        fixture.node.peers.onDeparted(3, fixture.nowNs());
        run(0);

        assertEquals(1, fixture.count(CounterDescriptor.MESSAGES_UNDELIVERABLE));
        assertEquals(1, fixture.gaps().size());
        assertEquals(1, streams.size(), "only the broadcast stream remains active");
    }

    private void start(final Settings settings)
    {
        fixture = new ComponentFixture(settings);
        final NodeComponents node = fixture.node;
        streams = new OutboundStreams(node.env, node.localNode, node.store, node.peers, node.sender);
        node.peers.handler(streams);
        broadcast = streams.broadcast();
        window = broadcast.origin().sendWindow();
    }

    private void publish(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            publish(broadcast.origin(), 0);
        }
    }

    private void publish(final Origin origin, final int flags)
    {
        publish(origin, 1, flags);
    }

    private void publish(final Origin origin, final int count, final int flags)
    {
        final OutboundStream stream = streams.of(origin);
        assertTrue(fixture.append(origin, origin.window.highest() + 1, count, LENGTH, RecordDescriptor.LOCAL | flags));
        if (flags != RecordDescriptor.BEST_EFFORT)
        {
            stream.onReliablePublished();
        }
        origin.sendWindow().onSent(origin.window.highest(), (int)origin.sendWindow().unsentLength());
        streams.onSent(true);
        run(0);
    }

    private void ack(final Peer member, final long contiguous, final long skipped)
    {
        ack(member, contiguous, skipped, AckFlyweight.NONE, LENGTH);
    }
    private void ack(
        final Peer member, final long contiguous, final long skipped, final long pointToPoint, final int receiveWindow)
    {
        final UnsafeBuffer body = new UnsafeBuffer(new byte[AckFlyweight.LENGTH]);
        AckFlyweight.putPath(body, 0, 0, 0, receiveWindow, receiveWindow);
        AckFlyweight.putStream(body, AckFlyweight.BROADCAST_OFFSET, contiguous, skipped);
        AckFlyweight.putStream(body, AckFlyweight.POINT_TO_POINT_OFFSET, pointToPoint, 0);
        streams.onAck(member, false, body, 0, AckFlyweight.LENGTH);
        run(0);
    }

    private void markFailed(final Peer member)
    {
        fixture.node.peers.detector().onDeparted(member, fixture.nowNs());
    }

    private void run(final long ns)
    {
        fixture.advance(ns);
        streams.onCycle();
    }

    private void assertOutcomes(final long confirmed, final long unconfirmed)
    {
        assertEquals(confirmed, fixture.count(CounterDescriptor.MESSAGES_CONFIRMED), "confirmed");
        assertEquals(unconfirmed, fixture.count(CounterDescriptor.DELIVERY_TIMEOUTS), "unconfirmed");
    }
}
