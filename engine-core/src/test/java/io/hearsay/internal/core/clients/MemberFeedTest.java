package io.hearsay.internal.core.clients;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.testing.TestPort;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MemberFeedTest
{
    private final NodeComponents node = new NodeComponents(new NodeFixture().context(new Settings()));
    private final FakeMembers members = new FakeMembers();
    private final ManyToOneRingBuffer ring = TestPort.newRing(4_096);
    private final MemberFeed feed = new MemberFeed(
        node.clock, node.localNode, node.store, node.peers, node.settings, members, new DeliveryRing(ring));
    private final Map<Long, Integer> lastEvents = new HashMap<>();
    private int eventCount;

    @Test
    void shouldConvergeAfterTheBacklogOverflowsAndExpireDepartedMembers()
    {
        join(1);
        poll();

        final long last = 3 * MemberFeed.MAX_BACKLOG + 10;
        for (long id = 2; id <= last; id++)
        {
            members.present.remove(id - 1);
            feed.onChange(members.newChange(id - 1, DeliveryDescriptor.MEMBER_LEFT));
            join(id);
        }
        poll();

        assertTrue(eventCount < MemberFeed.MAX_BACKLOG, "events: " + eventCount);
        assertEquals(DeliveryDescriptor.MEMBER_JOINED, lastEvents.remove(last));
        assertEquals(DeliveryDescriptor.MEMBER_SNAPSHOT_END, lastEvents.remove(0L));
        assertEquals(Set.of(DeliveryDescriptor.MEMBER_EXPIRED), Set.copyOf(lastEvents.values()));
    }

    @Test
    void shouldReportMoreMembersThanTheRingHolds()
    {
        LongStream.rangeClosed(1, 500).forEach(this::join);

        assertFalse(feed.writeUpTo(0, true));
        poll();

        assertEquals(DeliveryDescriptor.MEMBER_SNAPSHOT_END, lastEvents.remove(0L));
        assertEquals(members.present, lastEvents.keySet());
        assertEquals(502, eventCount);
    }

    private void join(final long id)
    {
        members.present.add(id);
        feed.onChange(members.newChange(id, DeliveryDescriptor.MEMBER_JOINED));
    }

    private void poll()
    {
        for (int i = 0; i < 1_000; i++)
        {
            node.onCycle(node.clock.nowNs() + CycleClock.MS_NS, 0);
            feed.reconcile();
            feed.writeUpTo(0, true);
            eventCount += ring.read((type, buffer, index, length) ->
            {
                final int event = buffer.getInt(index + DeliveryDescriptor.MEMBER_EVENT_OFFSET);
                if (event == DeliveryDescriptor.MEMBER_SNAPSHOT_BEGIN)
                {
                    lastEvents.clear();
                }
                lastEvents.put(buffer.getLong(index + DeliveryDescriptor.MEMBER_ID_OFFSET), event);
            });
        }
    }
}
