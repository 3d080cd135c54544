package io.hearsay.internal.core.log;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MessageStoreTest
{
    private static final int MAX_ORIGINS = 300;

    private final NodeFixture fixture = new NodeFixture();
    private NodeComponents node;

    @Test
    void shouldEvictIdleOriginWithoutEvictingRecords()
    {
        for (int idle = 1; idle < MAX_ORIGINS; idle += 26)
        {
            fill();
            for (int i = 1; i < MAX_ORIGINS; i++)
            {
                if (i != idle)
                {
                    append(node.store.origins().find(i));
                }
            }

            assertTrue(node.store.ensureOriginCapacity());

            assertNull(node.store.origins().find(idle));
            assertEquals(idle == 1 ? 1 : 1 + (idle - 1) / 26, fixture.count(CounterDescriptor.ORIGINS_EVICTED));
            assertEquals(0, node.store.log().tail(), "no record should be evicted");
        }
    }

    @Test
    void shouldEvictAllIdleOriginsBeforeEvictingRecords()
    {
        fill();
        append(node.store.origins().find(150));
        for (int i = 0; i < MAX_ORIGINS - 2; i++)
        {
            assertTrue(node.store.ensureOriginCapacity());
            // Sequence 1 is missing, so the new origin is not idle.
            node.store.origins().add(1_000_000 + i, 0).extendTo(1, 0);
        }
        assertNotNull(node.store.origins().find(150));
        assertEquals(0, node.store.log().tail());

        assertTrue(node.store.ensureOriginCapacity());
        assertNull(node.store.origins().find(150));
        assertEquals(node.store.log().head(), node.store.log().tail());
        node.store.origins().add(2_000_000, 0).extendTo(1, 0);
        assertFalse(node.store.ensureOriginCapacity());
    }

    private void fill()
    {
        node = new NodeComponents(fixture.context(new Settings().set(EngineOption.MAX_ORIGINS, MAX_ORIGINS)));
        node.localNode.origin().sendWindow(new SendWindow()); // A stream that is being published is never evicted.
        for (int i = 1; i < MAX_ORIGINS; i++)
        {
            node.store.origins().add(i, 0).window.start(0);
        }
        assertTrue(node.store.origins().isFull());
    }

    private void append(final Origin origin)
    {
        final int length =
            RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
        final int offset = node.store.claim(length, 1);
        final int batch = offset + RecordDescriptor.BODY_OFFSET;
        BatchFlyweight.putHeader(node.store.log().buffer(), batch, origin.id(), 1, 0, 1, 1);
        BatchFlyweight.entryLength(node.store.log().buffer(), batch + BatchFlyweight.HEADER_LENGTH, 0);
        node.store.log().append(offset, length, RecordDescriptor.BATCH, 0, origin.index(), 0);
        node.store.onAppended(origin, offset, 1, 1);
    }
}
