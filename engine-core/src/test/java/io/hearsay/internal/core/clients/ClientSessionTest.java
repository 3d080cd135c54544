package io.hearsay.internal.core.clients;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.journal.JournalCursor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.publish.Publisher;
import io.hearsay.internal.core.reliability.OutboundStreams;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.security.signing.NoSigner;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.table.TableWriter;
import io.hearsay.internal.core.testing.AcceptingJournal;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ClientSessionTest
{
    private static final int LENGTH = BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;

    private final NodeComponents node =
        new NodeComponents(new NodeFixture().context(new Settings(), new AcceptingJournal()));
    private final JournalCursor journalCursor = new JournalCursor(node.env, node.store);

    @Test
    void shouldDeliverGapsButNoMessagesToJournalFollower()
    {
        final TestPort port = new TestPort().following();
        appendGap();
        final ClientSession session = newSession(port);
        appendBatch(0);
        appendGap();
        appendBatch(0);
        journalCursor.onCycle();
        session.deliver();

        final List<Integer> types = new ArrayList<>();
        port.delivery().read((type, buffer, index, length) -> types.add(type));
        assertEquals(List.of(DeliveryDescriptor.GAP_TYPE_ID), types);
        assertEquals(node.store.log().head(), node.store.log().slowestPosition(), "the cursor must reach the head");
        session.close(ClientPort.CLOSED_BY_CLIENT);
    }

    private ClientSession newSession(final TestPort port)
    {
        final Publisher publisher = new Publisher(
            node.env, node.localNode, node.store, node.sender, new TableWriter(node.table, node.tableHealth),
            new NoSigner(), new OutboundStreams(node.env, node.localNode, node.store, node.peers, node.sender), null);
        return new ClientSession(
            node.env, node.localNode, node.topology, node.store, publisher, journalCursor, new FakeMembers(), port);
    }

    private int appendBatch(final int flags)
    {
        final int length = RecordDescriptor.BODY_OFFSET + LENGTH;
        final int offset = node.store.claim(length, 1);
        BatchFlyweight.putHeader(node.store.log().buffer(), offset + RecordDescriptor.BODY_OFFSET, 9, 1, 0, 1, 1);
        BatchFlyweight.entryLength(
            node.store.log().buffer(), offset + RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH, 0);
        node.store.log().append(offset, length, RecordDescriptor.BATCH, flags, 0, Origin.NONE);
        return offset;
    }

    private void appendGap()
    {
        final int length = RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.GAP_LENGTH;
        final int offset = node.store.claim(length, 1);
        node.store.log().append(offset, length, RecordDescriptor.GAP, 0, 0, Origin.NONE);
    }
}
