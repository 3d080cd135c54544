package io.hearsay.internal.core.clients;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.push.Publisher;
import io.hearsay.internal.core.reliability.RetransmitBuffer;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.testing.AcceptingJournal;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ClientSessionTest
{
    private static final int LENGTH = BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;

    private final NodeState node = new NodeState(new NodeFixture().context(new Settings(), new AcceptingJournal()));
    private final TestPort port = new TestPort().following();

    @Test
    void shouldDeliverGapsAloneToWhoFollowsTheJournal()
    {
        appendGap();
        final Publisher publisher = new Publisher(node, new RetransmitBuffer(node), null, null, null);
        final ClientSession session = new ClientSession(
            node, publisher, List.of(), null, new JournalCursor(node), new FakeMembers(), port);
        appendRun();
        appendGap();
        appendRun();
        session.deliver();

        final List<Integer> types = new ArrayList<>();
        port.delivery().read((type, buffer, index, length) -> types.add(type));
        assertEquals(List.of(DeliveryDescriptor.MEMBER_TYPE_ID, DeliveryDescriptor.GAP_TYPE_ID), types);
        assertEquals(node.log.head(), session.delivery().cursor().position(), "it holds nothing back");
        session.close(ClientPort.CLOSED_BY_CLIENT);
    }

    private void appendRun()
    {
        final int length = RecordDescriptor.BODY_OFFSET + LENGTH;
        final int offset = node.claim(length, 1);
        BatchFlyweight.putHeader(node.log.buffer(), offset + RecordDescriptor.BODY_OFFSET, 9, 1, 0, 1, 1);
        BatchFlyweight.entryLength(
            node.log.buffer(), offset + RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH, 0);
        node.log.append(offset, length, RecordDescriptor.BATCH, 0, 0, Origin.NONE);
    }

    private void appendGap()
    {
        final int length = RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.GAP_LENGTH;
        final int offset = node.claim(length, 1);
        node.log.append(offset, length, RecordDescriptor.GAP, 0, 0, Origin.NONE);
    }
}
