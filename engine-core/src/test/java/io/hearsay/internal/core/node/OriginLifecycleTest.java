package io.hearsay.internal.core.node;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

class OriginLifecycleTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final byte SYNC = PacketFlyweight.PULL_SYNC;
    private static final long PEER = 77;
    private static final long ORIGIN = 9;

    private final AgentFixture fixture = new AgentFixture(new Settings()
        .set(EngineOption.LOG_LENGTH, 64 * 1024)
        .set(EngineOption.MAX_ORIGINS, 4));
    private final OriginTable origins = fixture.agent.state().store.origins();

    @Test
    void shouldKeepIdleBroadcastStreamUntilTableIsFull()
    {
        addIdleOrigin();
        fixture.run(2 * OriginLifecycle.LINGER_NS);
        assertNotNull(origins.find(ORIGIN));

        fixture.receive(3, fixture.node.from(PEER, SYNC).status(20, 1, 1).status(21, 1, 1));

        assertNull(origins.find(ORIGIN));
        assertEquals(2, origins.tombstone(ORIGIN));
    }

    @Test
    void shouldNotEvictStreamWhileAdvertisedMessagesAreRequested()
    {
        addIdleOrigin();
        fixture.receive(3, fixture.node.from(PEER, SYNC).status(ORIGIN, 6, 5));

        fixture.receive(3, fixture.node.from(PEER, SYNC).status(20, 1, 1).status(21, 1, 1));
        fixture.run(4 * SECOND_NS);

        assertNotNull(origins.find(ORIGIN), "evicting the stream would lose its gap notification");
    }

    @Test
    void shouldAcceptReorderedMessagesFromEvictedOrigin()
    {
        addIdleOrigin();
        fixture.agent.state().store.evictOrigin(origins.find(ORIGIN));
        final long before = fixture.count(CounterDescriptor.MESSAGES_BY_PUSH);

        push(ORIGIN, 1, 2);
        assertNull(origins.find(ORIGIN), "duplicates do not add the stream again");
        push(ORIGIN, 5, 1);
        push(ORIGIN, 3, 2);
        push(ORIGIN, 1, 2);
        fixture.run(20 * SECOND_NS);

        assertEquals(before + 3, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(4, fixture.count(CounterDescriptor.DUPLICATES_DROPPED));
        assertEquals(0, fixture.count(CounterDescriptor.GAPS_DECLARED));
    }

    @Test
    void shouldEvictIdlePointToPointStream()
    {
        push(NodeFixture.NODE_ID, Origin.MAX_SEQUENCE + 1, 1);
        fixture.run(OriginLifecycle.LINGER_NS + SECOND_NS);
        assertNotNull(origins.findPointToPoint(PEER, NodeFixture.NODE_ID), "its message is still in the log");

        overwriteLog();
        fixture.run(OriginLifecycle.LINGER_NS / 2);
        assertNull(origins.findPointToPoint(PEER, NodeFixture.NODE_ID));
    }

    private void addIdleOrigin()
    {
        fixture.discover(3);
        fixture.receive(3, fixture.node.from(PEER, SYNC).status(ORIGIN, 1, 2));
        push(ORIGIN, 1, 2);
        overwriteLog();
    }

    private void overwriteLog()
    {
        for (int i = 1; i <= 100; i++)
        {
            push(PEER, i, 1);
        }
        fixture.run(SECOND_NS);
    }

    private void push(final long origin, final long first, final int count)
    {
        fixture.receive(3, fixture.node.from(PEER, PUSH).batch(origin, first, 1, new byte[count][1_000]));
    }
}
