package io.hearsay.internal.core.pull;

import java.util.List;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class OriginLifecycleTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final byte SYNC = PacketFlyweight.PULL_SYNC;
    private static final byte REQUEST = PacketFlyweight.PULL_REQUEST;
    private static final byte RESPONSE = PacketFlyweight.PULL_RESPONSE;
    private static final long PEER = 77;
    private static final long ORIGIN = 9;
    private static final long GAP_TIMEOUT_NS = SECOND_NS / 2;

    @Test
    void shouldAcceptReorderedMessagesFromEvictedOrigin()
    {
        final AgentFixture fixture = new AgentFixture(new Settings()
            .set(EngineOption.LOG_LENGTH, 64 * 1024)
            .set(EngineOption.ORIGIN_LINGER, 10 * MS_NS));
        fixture.discover(3);
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(ORIGIN, 1, 1, new byte[10], new byte[10]));
        fixture.run(2 * SECOND_NS);
        for (int i = 1; i <= 100; i++)
        {
            fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, i, 1, new byte[1_000]));
        }
        fixture.run(SECOND_NS);
        assertEquals(1, fixture.count(CounterDescriptor.ORIGINS_EVICTED));
        final long before = fixture.count(CounterDescriptor.MESSAGES_BY_PUSH);

        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(ORIGIN, 5, 1, new byte[10]));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(ORIGIN, 3, 1, new byte[10], new byte[10]));
        assertEquals(before + 3, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(0, fixture.count(CounterDescriptor.BELOW_BASE));

        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(ORIGIN, 1, 1, new byte[10], new byte[10]));
        assertEquals(before + 3, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH), "duplicates are ignored");
        assertEquals(2, fixture.count(CounterDescriptor.BELOW_BASE));
        fixture.run(20 * SECOND_NS);
        assertEquals(0, fixture.count(CounterDescriptor.GAPS_DECLARED));
        assertEquals(0, fixture.count(CounterDescriptor.HISTORY_SKIPPED), "messages below a tombstone are not history");
    }

    @Test
    void shouldAcceptStartOfBurstDelayedBeyondReceiveWindow()
    {
        final AgentFixture fixture = narrowWindow();
        for (int first = 101; first <= 1_500; first += 100)
        {
            fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, first, 1, new byte[100][1]));
        }
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 1, 1, new byte[1]));
        assertEquals(1_401, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 1_501, 1, new byte[1]));
        assertEquals(
            1, fixture.count(CounterDescriptor.REJECTED_BEYOND_WINDOW), "the window starts at the first hole");

        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 2, 1, new byte[99][1]));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 1_501, 1, new byte[1]));
        assertEquals(1_501, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(0, fixture.count(CounterDescriptor.BELOW_BASE));
    }

    @Test
    void shouldAcceptStartOfBurstAfterItsEnd()
    {
        final AgentFixture fixture = narrowWindow();
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 5_000, 1, new byte[1]));
        fixture.receive(3, fixture.node.from(PEER, SYNC).range(PEER, 1, 5_000));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 1, 1, new byte[1]));
        assertEquals(2, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
    }

    @Test
    void shouldIgnoreMessagesFarBelowFirstReceivedSequence()
    {
        final AgentFixture fixture = narrowWindow();
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 2_000_000, 1, new byte[1]));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 1, 1, new byte[1]));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 2_000_000 - (1 << 18), 1, new byte[1]));
        assertEquals(2, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(1, fixture.count(CounterDescriptor.BELOW_BASE));
    }

    @Test
    void shouldCountSkippedHistory()
    {
        final AgentFixture fixture = narrowWindow();
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 50, 1, new byte[1]));
        fixture.run(2 * SECOND_NS);
        assertEquals(
            0, fixture.count(CounterDescriptor.HISTORY_SKIPPED), "no peer has reported the history as unavailable");

        fixture.receive(3, fixture.node.from(PEER, SYNC).range(PEER, 42, 50));
        fixture.run(2 * MS_NS);
        assertEquals(41, fixture.count(CounterDescriptor.HISTORY_SKIPPED));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 51, 1, new byte[1]));
        fixture.run(2 * SECOND_NS);
        assertEquals(41, fixture.count(CounterDescriptor.HISTORY_SKIPPED), "history is counted once");
    }

    @Test
    void shouldIgnoreUnavailableVotesOfFailedPeers()
    {
        final AgentFixture fixture =
            new AgentFixture(new Settings().set(EngineOption.GAP_TIMEOUT, 3_600 * SECOND_NS));
        fixture.discover(3, 4, 5);
        fixture.receive(
            3, fixture.node.from(PEER, PUSH).batch(ORIGIN, 1, 1, new byte[1]).batch(ORIGIN, 3, 1, new byte[1]));
        fixture.receive(4, fixture.node.from(PEER + 1, SYNC).range(ORIGIN, 3, 3));
        fixture.receive(5, fixture.node.from(PEER + 2, SYNC).range(ORIGIN, 3, 3));
        for (int i = 0; i < 10; i++)
        {
            fixture.receive(3, fixture.node.from(PEER, PUSH));
            fixture.run(SECOND_NS);
        }
        assertEquals(1, fixture.count(CounterDescriptor.PEERS_LIVE));
        assertEquals(0, fixture.count(CounterDescriptor.GAPS_DECLARED), "the live peer has not voted");

        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 3, 3));
        fixture.run(SECOND_NS);
        assertEquals(1, fixture.count(CounterDescriptor.GAPS_DECLARED));
    }

    @Test
    void shouldNotRequestHistoryWhenDisabled()
    {
        final AgentFixture fixture = new AgentFixture(new Settings().set(EngineOption.JOIN_HISTORY, 0));
        fixture.discover(3);
        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 1, 90));
        fixture.receive(3, fixture.node.from(PEER, RESPONSE).batch(ORIGIN, 90, 1, new byte[1]));
        fixture.run(2 * SECOND_NS);

        assertEquals(List.of(), fixture.takeSent(REQUEST));
        assertEquals(1, fixture.count(CounterDescriptor.BELOW_BASE), "unsolicited history is ignored");
        assertEquals(90, fixture.count(CounterDescriptor.HISTORY_SKIPPED));

        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 1, 91));
        assertEquals(1, fixture.takeSent(REQUEST).size(), "new messages are requested");
    }

    @Test
    void shouldAcceptMessagesInFlightAtJoin()
    {
        final AgentFixture fixture = new AgentFixture(new Settings().set(EngineOption.JOIN_HISTORY, 0));
        fixture.discover(3);
        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 1, 90));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(ORIGIN, 89, 1, new byte[1]));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 52, 1, new byte[1]));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 51, 1, new byte[1]));
        assertEquals(3, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(0, fixture.count(CounterDescriptor.BELOW_BASE));

        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 89, 89).range(PEER, 51, 52));
        fixture.run(2 * SECOND_NS);
        assertEquals(88 + 50, fixture.count(CounterDescriptor.HISTORY_SKIPPED));
    }

    /** A faulty peer advertises sequences that do not exist. Received messages must reposition the receive window. */
    @ParameterizedTest
    @ValueSource(longs = {0, 20, 1 << 18})
    void shouldPreferReceivedMessagesToAdvertisedRanges(final long joinHistory)
    {
        final AgentFixture fixture = new AgentFixture(new Settings().set(EngineOption.JOIN_HISTORY, joinHistory));
        fixture.discover(3, 4);
        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 1L << 40, 1L << 41));
        fixture.receive(3, fixture.node.from(PEER, SYNC).range(PEER, 1L << 40, 1L << 41));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(ORIGIN, 7, 1, new byte[1]));
        fixture.run(3 * SECOND_NS);
        fixture.receive(
            3, fixture.node.from(PEER, PUSH).batch(ORIGIN, 8, 1, new byte[1]).batch(PEER, 31, 1, new byte[1]));
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(PEER, 30, 1, new byte[1]));

        assertEquals(4, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));

        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 7, 8).range(PEER, 30, 31));
        fixture.receive(4, fixture.node.from(PEER + 1, SYNC).range(ORIGIN, 7, 8).range(PEER, 30, 31));
        fixture.run(3 * SECOND_NS);
        assertEquals(6 + 29, fixture.count(CounterDescriptor.HISTORY_SKIPPED));
        assertEquals(0, fixture.count(CounterDescriptor.BELOW_BASE));
    }

    @Test
    void shouldUseOtherAdvertisementWhenFirstIsNotServed()
    {
        final AgentFixture fixture = new AgentFixture(new Settings());
        fixture.discover(3, 4);
        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 1L << 40, 1L << 41));
        fixture.receive(4, fixture.node.from(PEER + 1, SYNC).range(ORIGIN, 5, 9));
        assertEquals(1, fixture.takeSent(REQUEST).size(), "the first advertisement sets the window");
        fixture.run(2 * SECOND_NS);
        fixture.takeSent(REQUEST);

        fixture.receive(4, fixture.node.from(PEER + 1, SYNC).range(ORIGIN, 5, 9));

        assertEquals(1, fixture.takeSent(REQUEST).size());
        fixture.receive(4, fixture.node.from(PEER + 1, RESPONSE).batch(ORIGIN, 5, 1, new byte[1]));
        assertEquals(1, fixture.count(CounterDescriptor.MESSAGES_BY_PULL));

        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 5, 5));
        fixture.receive(4, fixture.node.from(PEER + 1, SYNC).range(ORIGIN, 5, 9));
        fixture.run(2 * SECOND_NS);
        assertEquals(4, fixture.count(CounterDescriptor.HISTORY_SKIPPED));
    }

    @Test
    void shouldKeepHistoryLimitWhenPeersAdvertiseMore()
    {
        final AgentFixture fixture = new AgentFixture(new Settings().set(EngineOption.JOIN_HISTORY, 20));
        fixture.discover(3, 4);
        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 86, 90));
        fixture.receive(4, fixture.node.from(PEER + 1, SYNC).range(ORIGIN, 50, 90));
        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 60, 95));
        fixture.run(2 * SECOND_NS);
        assertEquals(70, fixture.count(CounterDescriptor.HISTORY_SKIPPED));
    }

    /**
     * Recovering the first hole takes longer than the gap timeout. The next hole must not expire while it is queued.
     */
    @Test
    void shouldNotDeclareAdvertisedMessageLostDuringRecovery()
    {
        final AgentFixture fixture = withAdvertisedHoles();
        for (int sequence = 2; sequence < 50; sequence++)
        {
            fixture.receive(3, fixture.node.from(PEER, RESPONSE).batch(ORIGIN, sequence, 1, new byte[1]));
            fixture.run(GAP_TIMEOUT_NS / 8);
        }
        assertEquals(0, fixture.count(CounterDescriptor.GAPS_DECLARED), "sequence 101 is still advertised");

        fixture.run(2 * GAP_TIMEOUT_NS);
        assertEquals(51, fixture.count(CounterDescriptor.GAPS_DECLARED), "recovery has stalled");
    }

    @Test
    void shouldDeclareUnavailableMessageLostDuringRecovery()
    {
        final AgentFixture fixture = withAdvertisedHoles();
        for (int sequence = 2; sequence < 50; sequence++)
        {
            fixture.receive(3, fixture.node.from(PEER, RESPONSE).batch(ORIGIN, sequence, 1, new byte[1]));
            fixture.receive(
                3, fixture.node.from(PEER, SYNC).range(ORIGIN, 1, 1).range(ORIGIN, 2, 100).range(ORIGIN, 102, 102));
            fixture.run(GAP_TIMEOUT_NS / 8);
        }
        assertEquals(1, fixture.count(CounterDescriptor.GAPS_DECLARED));
    }

    private static AgentFixture withAdvertisedHoles()
    {
        final AgentFixture fixture = new AgentFixture(new Settings().set(EngineOption.GAP_TIMEOUT, GAP_TIMEOUT_NS));
        fixture.discover(3);
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(ORIGIN, 1, 1, new byte[1]));
        fixture.run(2 * SECOND_NS);
        fixture.receive(
            3, fixture.node.from(PEER, PUSH).batch(ORIGIN, 100, 1, new byte[1]).batch(ORIGIN, 102, 1, new byte[1]));
        fixture.receive(3, fixture.node.from(PEER, SYNC).range(ORIGIN, 1, 102));
        return fixture;
    }

    private static AgentFixture narrowWindow()
    {
        final AgentFixture fixture = new AgentFixture(new Settings().set(EngineOption.RECEIVE_WINDOW, 1_024));
        fixture.discover(3);
        return fixture;
    }
}
