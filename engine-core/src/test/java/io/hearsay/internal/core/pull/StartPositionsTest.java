package io.hearsay.internal.core.pull;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.internal.core.agent.ComponentFixture;
import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.reliability.AckSender;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.AcceptingJournal;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.HOUR_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MINUTE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class StartPositionsTest
{
    private static final long NO_START = StatusFlyweight.NO_START;
    private static final long WAIT_NS = EngineOption.PEER_TIMEOUT.defaultValue();
    private static final long BEFORE_NS = CycleClock.START_NS - HOUR_NS;

    private final List<Long> journaled = new ArrayList<>();
    private final ComponentFixture fixture = new ComponentFixture(new Settings(), new StartJournal());
    private final NodeComponents node = fixture.node;
    private final AckSender ackSender = fixture.newAckSender(Integer.MAX_VALUE);
    private final StartPositions positions =
        new StartPositions(node.env, node.store, node.peers, ackSender, new GapWarnings(node.env, false), true);
    private final Origin origin = node.store.origins().add(9, fixture.nowNs());

    @BeforeEach
    void makeFirstContact()
    {
        fixture.addPeer(1);
    }

    @Test
    void shouldStartYoungerStreamAtFirstMessage()
    {
        status(CycleClock.START_NS, 50, 40, fixture.nowNs());

        assertStart(0);
    }

    @Test
    void shouldNotTrustStreamAgeFromStatusThatWaitedDuringPause()
    {
        fixture.advance(MINUTE_NS);
        status(fixture.nowNs() - WAIT_NS, 50, NO_START, fixture.nowNs());
        assertFalse(origin.window.isStarted());

        node.clock.onPolled(true, false);
        status(fixture.nowNs() - WAIT_NS, 50, NO_START, fixture.nowNs());

        assertStart(0);
    }

    @Test
    void shouldNotAcceptAssignedStartWhileStreamAgeIsUncertain()
    {
        fixture.advance(MINUTE_NS);
        status(fixture.nowNs() - WAIT_NS, 50, 50, fixture.nowNs());
        assertFalse(origin.window.isStarted());

        node.clock.onPolled(true, false);
        status(fixture.nowNs() - WAIT_NS, 50, 50, fixture.nowNs());

        assertStart(0);
    }

    @Test
    void shouldStartUnknownStreamAtFirstMessageAfterRestore()
    {
        positions.onRestored(0);

        status(BEFORE_NS, 50, 40, BEFORE_NS);

        assertStart(0);
    }

    @Test
    void shouldNotRestartStreamWhoseTombstoneMayHaveBeenDiscarded()
    {
        fixture.advance(MINUTE_NS);
        for (int id = 100; id <= 100 + ProtocolParameters.ORIGIN_TOMBSTONES; id++)
        {
            node.store.origins().addTombstone(id, 1, fixture.nowNs());
        }

        status(CycleClock.START_NS, 50, NO_START, CycleClock.START_NS);

        assertFalse(origin.window.isStarted());
    }

    @Test
    void shouldReportGapInsteadOfRestartingStreamWhoseTombstoneMayHaveBeenDiscarded()
    {
        fixture.advance(MINUTE_NS);
        for (int id = 100; id <= 100 + ProtocolParameters.ORIGIN_TOMBSTONES; id++)
        {
            node.store.origins().addTombstone(id, 1, fixture.nowNs());
        }
        fixture.advance(MINUTE_NS);
        node.clock.onPolled(true, false);

        status(CycleClock.START_NS, 50, 40, fixture.nowNs());

        assertStart(40, "1-40");
    }

    @Test
    void shouldJournalAndAcknowledgePositionThatPublisherAssigns()
    {
        fixture.addPeer(9);

        status(BEFORE_NS, 50, 40, fixture.nowNs());

        assertStart(40);
        assertEquals(List.of(40L), journaled);
        assertEquals(1, ackSender.onCycle());
    }

    @Test
    void shouldStartAtEndWithGapIfPublisherMakesNoContact()
    {
        positions.readyNs(() -> CycleClock.START_NS);
        suggest(45, fixture.nowNs());
        fixture.advance(WAIT_NS - 1);
        suggest(50, fixture.nowNs());
        assertFalse(origin.window.isStarted());

        fixture.advance(1);
        suggest(60, fixture.nowNs());

        assertStart(60, "1-60");
        assertEquals(List.of(45L, 60L), journaled);
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true"})
    void shouldReportGapOnlyIfMessageWasPublishedSinceNodeBecameReady(final long offsetNs, final boolean isGap)
    {
        final long readyNs = fixture.nowNs() + WAIT_NS / 5;
        positions.readyNs(() -> readyNs);
        fixture.advance(WAIT_NS / 2);

        status(BEFORE_NS, 50, 50, readyNs + offsetNs);

        assertEquals(50, origin.window.base());
        assertEquals(isGap ? List.of("1-50") : List.of(), fixture.gaps());
    }

    @Test
    void shouldNeverStartStreamThatEndedEarlier()
    {
        for (final long highest : new long[]{40, 50, 45, 50})
        {
            status(BEFORE_NS, highest, NO_START, BEFORE_NS);
            fixture.advance(MINUTE_NS);
        }

        assertFalse(origin.window.isStarted());
        assertEquals(List.of(), fixture.gaps());
    }

    @Test
    void shouldNotLetDelayedStatusMakeEndedStreamAppearActive()
    {
        positions.readyNs(() -> CycleClock.START_NS);
        suggest(50, BEFORE_NS);
        fixture.advance(MINUTE_NS);

        suggest(50, fixture.nowNs());

        assertFalse(origin.window.isStarted());
    }

    @Test
    void shouldReportSkippedMessagesThatMayHaveBeenPublishedAfterJoining()
    {
        status(BEFORE_NS, 50, NO_START, BEFORE_NS);
        fixture.advance(MINUTE_NS);

        status(BEFORE_NS, 90, 80, fixture.nowNs());

        assertStart(80, "1-80");
        assertEquals(80, fixture.count(CounterDescriptor.GAPS_DECLARED));
    }

    @Test
    void shouldNotStartUntilGapCanBeReported()
    {
        status(BEFORE_NS, 50, NO_START, BEFORE_NS);
        fixture.advance(MINUTE_NS);
        final LogCursor cursor = fixture.fillLog();
        status(BEFORE_NS, 90, 80, fixture.nowNs());
        assertFalse(origin.window.isStarted());

        node.store.log().remove(cursor);
        status(BEFORE_NS, 90, 80, fixture.nowNs());

        assertStart(80, "1-80");
    }

    @Test
    void shouldNameEachOfTheFirstAdvertisersOnce()
    {
        final GapWarnings gaps = new GapWarnings(node.env, true);

        for (int i = 0; i < 40; i++)
        {
            gaps.onUnverifiedGap(100 + i / 2, origin, 1, 2);
        }

        assertEquals(
            LongStream.rangeClosed(100, 100 + Conditions.MAX_ROWS_PER_CODE).boxed().toList(),
            fixture.environment.errors.stream().map(error -> ((Warning)error).memberId()).toList());
    }

    @Test
    void shouldTreatOldBatchAsReplayAfterThirdNodeHasSuggestedLowPosition()
    {
        final long startedMs = node.clock.nowMs();
        positions.readyNs(() -> CycleClock.START_NS);
        suggest(1, fixture.nowNs());
        fixture.advance(HOUR_NS);
        suggest(1, fixture.nowNs());
        assertStart(1);
        positions.onPublisherStatus(origin, 40);

        assertTrue(positions.isReplay(origin, startedMs - 61_000));
        assertFalse(positions.isReplay(origin, startedMs - 59_000));
        positions.onPublisherStatus(origin, 1);
        assertFalse(positions.isReplay(origin, 0));
    }

    @Test
    void shouldAcceptBatchesSinceJournalWasInUseAndOlderBatchesOnlyWithPublisher()
    {
        final long sinceMs = node.clock.nowMs() - 3_600_000;
        positions.onRestored(sinceMs);
        status(BEFORE_NS, 50, NO_START, BEFORE_NS);

        assertFalse(positions.isReplay(origin, sinceMs - 59_000));
        assertTrue(positions.isReplay(origin, sinceMs - 61_000));
        positions.onPublisherStatus(origin, NO_START);
        assertFalse(positions.isReplay(origin, 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTrustRestoredPositionOnlyIfJournalHasHadBatch(final boolean hasBatch)
    {
        origin.restore(
            new MessageJournal.StreamPosition(9, 1, 0, 0, Long.MAX_VALUE, hasBatch ? 1 : Long.MAX_VALUE, 0), 1);

        assertEquals(!hasBatch, positions.isReplay(origin, 0));
    }

    private void status(final long createdNs, final long highest, final long start, final long latestNs)
    {
        origin.onStatus(highest, createdNs, latestNs);
        positions.onStatus(origin, start != NO_START ? origin.publisher() : 1, highest, start);
    }

    private void suggest(final long highest, final long latestNs)
    {
        origin.onStatus(highest, BEFORE_NS, latestNs);
        positions.onStatus(origin, 1, highest, highest);
    }

    private void assertStart(final long base, final String... gaps)
    {
        assertTrue(origin.window.isStarted());
        assertEquals(base, origin.window.base());
        assertEquals(List.of(gaps), fixture.gaps());
    }

    private final class StartJournal extends AcceptingJournal
    {
        @Override
        public boolean appendStart(final long id, final long sequence, final long timeMs)
        {
            return journaled.add(sequence);
        }
    }
}
