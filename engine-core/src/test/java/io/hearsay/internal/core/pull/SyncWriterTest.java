package io.hearsay.internal.core.pull;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.SendWindow;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.testing.TimeUnits;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SyncWriterTest
{
    private final NodeComponents node = new NodeComponents(new NodeFixture().context(new Settings()));
    private final SyncWriter writer =
        new SyncWriter(node.env, node.localNode, node.store, node.peers, node.sender, node.table);
    private final Origin origin = node.store.origins().add(9, 0);

    @Test
    void shouldWriteOneStatusForStreamWithHoles()
    {
        writer.begin();
        assertFalse(writer.add(origin), "no message is known");
        retain(origin, 3, 5);
        retain(origin, 20, 5);

        assertTrue(writer.add(origin));
        writer.add(origin, 8);
        writer.add(origin, 25);

        assertEquals(List.of("9: 3-24, start -1", "9: 20-24, start -1", "9: 25-24, start -1"), statuses());
        assertTrue(writer.contains(origin));
        assertFalse(writer.contains(node.localNode.origin()));
    }

    @Test
    void shouldAdvertiseSentMessagesAndStartAtMemberPosition()
    {
        final Origin local = node.localNode.origin();
        local.sendWindow(new SendWindow());
        retain(local, 1, 10);
        local.sendWindow().onSent(8, 0);
        final Peer member = node.peers.onPacket(3, 77, 100, 0);
        member.broadcastProgress().onLive(2, 0);

        writer.begin();
        writer.addLocalStreams(member);
        member.broadcastProgress().onAck(5, 0, 0);
        writer.addLocalStreams(member);
        member.broadcastProgress().onAck(-1, 0, 0);
        writer.addLocalStreams(member);

        assertEquals(List.of("1000: 1-8, start 2", "1000: 1-8, start -1", "1000: 1-8, start 5"), statuses());
    }

    @Test
    void shouldWithholdPositionAfterStreamLeaseExpires()
    {
        final Peer publisher = node.peers.onPacket(3, origin.publisher(), 100, 0);
        publisher.extendStreamLease(node.clock.nowNs() + TimeUnits.MS_NS);
        origin.window.start(0);
        retain(origin, 1, 5);
        writer.begin();
        writer.add(origin);
        node.clock.update(node.clock.nowNs() + TimeUnits.MS_NS, 0);

        writer.add(origin);

        assertTrue(node.peers.isLive(publisher));
        assertEquals(List.of("9: 1-5, start 5", "9: 1-5, start -1"), statuses());
    }

    @Test
    void shouldFillPacketWithStatusesAfterDigests()
    {
        retain(origin, 1, 1);
        writer.begin();
        writer.memberDigestWriter((buffer, offset) -> RangeFlyweight.put(buffer, offset, 0, 1, 1));
        writer.addDigests();
        int count = 0;
        for (; writer.hasCapacity(); count++)
        {
            writer.add(origin);
        }

        final int length = StatusFlyweight.DIGEST_COUNT_LENGTH + writer.length();
        assertEquals(count, statuses().size());
        assertEquals(0, (node.sender.syncCapacity() - length) / StatusFlyweight.LENGTH);
        assertTrue(length <= node.sender.syncCapacity());
    }

    private void retain(final Origin stream, final long first, final int count)
    {
        if (!stream.window.isStarted())
        {
            stream.window.start(0);
        }
        node.store.index().put(stream.index(), first, count, 8);
        stream.accept(first, count, 0);
    }

    private List<String> statuses()
    {
        writer.seal();
        final UnsafeBuffer body = new UnsafeBuffer(
            node.sender.packet(), PacketFlyweight.BODY_OFFSET, StatusFlyweight.DIGEST_COUNT_LENGTH + writer.length());
        assertTrue(PacketValidator.isBodyValid(PacketFlyweight.PULL_SYNC, body, 0, body.capacity()));
        final List<String> result = new ArrayList<>();
        for (int at = StatusFlyweight.firstStatus(body, 0); at < body.capacity(); at += StatusFlyweight.LENGTH)
        {
            result.add(StatusFlyweight.origin(body, at) + ": " + StatusFlyweight.first(body, at) + "-" +
                StatusFlyweight.highest(body, at) + ", start " + StatusFlyweight.start(body, at));
        }
        return result;
    }
}
