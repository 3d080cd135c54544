package io.hearsay.internal.scenario.security;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.ClearProtection;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests a cluster in which one node, like a later release, sets every free optional flag and extends its packets. */
class OptionalFlagScenarioTest
{
    private static final int KEY_ID = 1;
    private static final int FREE_HEADER_FLAGS = 0x08;
    private static final int FREE_BATCH_FLAGS = 0x0F;

    private final SimulatedCluster cluster = new SimulatedCluster(1).key(KEY_ID).start(2)
        .protections(settings -> new LaterRelease()).start(1).awaitMembers();
    private final SimulatedNode older = cluster.node(0);
    private final SimulatedNode newer = cluster.node(2);

    @Test
    void shouldDeliverAndConfirmInBothDirections()
    {
        assertDeliveredAndConfirmed(newer);
        assertDeliveredAndConfirmed(older);
    }

    @Test
    void shouldRepairLostPushesInBothDirections()
    {
        cluster.network().filter((from, to, packet) ->
            WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE || WireTap.isProbe(packet));

        assertDeliveredAndConfirmed(newer);
        assertDeliveredAndConfirmed(older);
    }

    @Test
    void shouldPreserveBatchFlagsInRepairThroughThirdNode()
    {
        final Set<Integer> forwardedFlags = new HashSet<>();
        cluster.network().filter((from, to, packet) ->
        {
            if (!to.equals(older.address()) || !PacketFlyweight.hasBatches(WireTap.type(packet)))
            {
                return true;
            }
            if (from.equals(newer.address()))
            {
                return WireTap.isProbe(packet);
            }
            final DirectBuffer buffer = new UnsafeBuffer(packet);
            forEachBatchOf(newer.nodeId(), buffer, 0, ClearProtection.endOfBody(packet),
                batch -> forwardedFlags.add((int)BatchFlyweight.flags(buffer, batch)));
            return true;
        });

        assertDeliveredAndConfirmed(newer);

        assertEquals(Set.of(FREE_BATCH_FLAGS), forwardedFlags);
    }

    private void assertDeliveredAndConfirmed(final SimulatedNode publisher)
    {
        assertTrue(publisher.client().offer("hello"));
        cluster.runUntil(() -> cluster.isComplete() && publisher.client().isConfirmed(), 4 * SECOND_NS);

        assertEquals(3, publisher.client().memberCount());
        cluster.nodes().forEach(node -> assertEquals(List.of(), node.client().gaps()));
        cluster.assertNoErrors();
    }

    private static void forEachBatchOf(
        final long origin, final DirectBuffer packet, final int offset, final int end, final IntConsumer action)
    {
        int batch = PacketFlyweight.firstBatch(packet, offset);
        while (batch < end)
        {
            final int next = PacketValidator.endOfBatch(packet, batch, end);
            if (BatchFlyweight.origin(packet, batch) == origin)
            {
                action.accept(batch);
            }
            batch = next;
        }
    }

    private static final class LaterRelease extends ClearProtection
    {
        private LaterRelease()
        {
            super(KEY_ID, Long.MAX_VALUE);
        }

        @Override
        public int seal(final MutableDirectBuffer packet, final int offset, final int bodyLength)
        {
            final byte type = PacketFlyweight.type(packet, offset);
            if (type != PacketFlyweight.PUSH_ACK)
            {
                set(packet, offset + PacketFlyweight.FLAGS_OFFSET, FREE_HEADER_FLAGS);
            }
            if (PacketFlyweight.hasBatches(type))
            {
                forEachBatchOf(
                    PacketFlyweight.sender(packet, offset), packet, offset,
                    offset + PacketFlyweight.BODY_OFFSET + bodyLength - PacketFlyweight.padding(packet, offset),
                    batch -> set(packet, batch + BatchFlyweight.FLAGS_OFFSET, FREE_BATCH_FLAGS));
            }

            final int extensionLength = bodyLength < BatchFlyweight.MAX_PAYLOAD_LENGTH ? 7 : 0;
            packet.setMemory(offset + PacketFlyweight.BODY_OFFSET + bodyLength, extensionLength, (byte)-1);
            PacketFlyweight.padding(packet, offset, PacketFlyweight.padding(packet, offset) + extensionLength);
            return super.seal(packet, offset, bodyLength + extensionLength);
        }

        private static void set(final MutableDirectBuffer packet, final int index, final int flags)
        {
            packet.putByte(index, (byte)(packet.getByte(index) | flags));
        }
    }
}
