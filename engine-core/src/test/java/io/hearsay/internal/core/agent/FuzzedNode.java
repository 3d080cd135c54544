package io.hearsay.internal.core.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.testing.TestMembers;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A real agent in a {@link FuzzedWorld}. Its capacities are small so that short inputs can exhaust them, and its
 * timeouts are short so that it recovers quickly.
 */
final class FuzzedNode
{
    static final int LOG_LENGTH = 64 * 1024;
    static final int MAX_ORIGINS = 8;
    static final int MAX_PEERS = 10;

    /** Prefixes of the errors that an agent may legitimately log while it is under attack. */
    private static final List<String> EXPECTED_ERRORS =
        List.of("No other node ", "Rejected packet from ", "Node ID changed to", "Publishing is slowed down by ",
            "A client has kept the log full", "Starting a new cluster", "Two live members have",
            "Receipts fail and caches are bypassed", "This node stays SYNCING");

    private static final CounterDescriptor[] COPY_OUTCOMES = {
        CounterDescriptor.MESSAGES_BY_PUSH, CounterDescriptor.MESSAGES_BY_PULL, CounterDescriptor.DUPLICATES_DROPPED,
        CounterDescriptor.REJECTED_LOG_FULL, CounterDescriptor.MESSAGES_REJECTED};

    final FakeTransport transport = new FakeTransport();
    final GossipAgent agent;
    /** True if errors about corrupt client ring buffers are expected. */
    boolean expectsCorruptRings;

    private final List<Throwable> errors = new ArrayList<>();
    private final EngineCounters counters = TestCounters.create();

    FuzzedNode(final FuzzedWorld world, final long nodeId, final UnsafeBuffer logMemory)
    {
        logMemory.setMemory(0, logMemory.capacity(), (byte)0);
        agent = new GossipAgent(new GossipContext(
            nodeId, transport, new PassThroughProtection(), () -> world.nowNs, () -> world.nowUs,
            new SplittableRandom(nodeId), settings(), counters, new Conditions(errors::add, () -> world.nowNs, () -> 0),
            logMemory, null, null, null),
            TestMembers.entry("node-" + nodeId, ""));
    }

    static UnsafeBuffer logMemory()
    {
        return new UnsafeBuffer(BufferUtil.allocateDirectAligned(LOG_LENGTH, 64));
    }

    private static Settings settings()
    {
        return new Settings()
            .set(EngineOption.TABLE_LENGTH, 64 * 1024)
            .set(EngineOption.LOG_LENGTH, LOG_LENGTH)
            .set(EngineOption.MAX_ORIGINS, MAX_ORIGINS)
            .set(EngineOption.MAX_PEERS, MAX_PEERS)
            .set(EngineOption.PEER_TIMEOUT, 500 * MS_NS)
            .set(EngineOption.PROBE_INTERVAL, 100 * MS_NS)
            // The gap and delivery timeouts are longer, so messages rejected because of a stalled client are not lost.
            .set(EngineOption.CLIENT_LIVENESS_TIMEOUT, 1_000 * MS_NS)
            .conclude();
    }

    /** Asserts the invariants that must hold after every duty cycle. */
    void assertInvariants()
    {
        for (final Throwable error : errors)
        {
            final boolean isExpected = EXPECTED_ERRORS.stream().anyMatch(error.getMessage()::startsWith) ||
                expectsCorruptRings && error.getMessage().contains("corrupt ring buffer");
            if (!isExpected)
            {
                throw new AssertionError("The agent logged an unexpected error", error);
            }
        }
        errors.clear();

        for (final CounterDescriptor counter : CounterDescriptor.of(CounterScope.ENGINE))
        {
            assertTrue(
                counters.get(counter) >= 0 || "id".equals(counter.unit()),
                () -> counter + " is negative: " + counters.get(counter));
        }
        long copies = 0;
        for (final CounterDescriptor counter : COPY_OUTCOMES)
        {
            copies += counters.get(counter);
        }
        assertEquals(
            counters.get(CounterDescriptor.PAYLOAD_COPIES), copies,
            "Every received message copy should be counted as either accepted or dropped");
        final NodeComponents state = agent.state();
        final long used = state.store.log().head() - state.store.log().tail();
        assertTrue(used >= 0 && used <= LOG_LENGTH, () -> "The number of bytes in the log is out of range: " + used);
        assertTrue(state.store.origins().count() <= MAX_ORIGINS, "Too many origins");
        assertTrue(state.peers.peerCount() <= MAX_PEERS, "Too many peers");
        assertTrue(state.peers.candidateCount() <= MAX_PEERS, "Too many candidates");
    }
}
