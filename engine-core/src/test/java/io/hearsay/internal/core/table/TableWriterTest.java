package io.hearsay.internal.core.table;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.table.TestReplica.DAY_US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TableWriterTest
{
    private final TestReplica replica = new TestReplica(1, 256 * 1024);
    private final TestReplica peer = new TestReplica(2, 256 * 1024);

    @Test
    void shouldNotCarryATimestampToAnotherKey()
    {
        peer.skewUs = DAY_US;
        peer.pass(0);
        replica.receive(peer.put("ahead", "1"));

        assertEquals(peer.wallUs() + 1, EntryFlyweight.version(replica.put("ahead", "2"), 0));
        assertEquals(replica.wallUs(), EntryFlyweight.version(replica.put("other", "3"), 0));
    }

    @Test
    void shouldKeepAFutureDatedTombstoneSoThatTheNextWriteWins()
    {
        peer.skewUs = DAY_US;
        peer.pass(0);
        replica.receive(peer.remove("key"));
        replica.purgeTombstones();

        assertEquals(MergeResult.STORED, peer.receive(replica.put("key", "value")));
    }

    @Test
    void shouldLeaveNoHoleForARejectedWrite()
    {
        assertNull(replica.put("key", "v".repeat(3_000)));

        assertEquals(2, EntryFlyweight.counter(replica.put("key", "value"), 0));
        assertTrue(replica.table.covers(replica.id, 1));
    }

    @Test
    void shouldOrderAWriteAfterAFragmentedWriteInProgress()
    {
        replica.skewUs = DAY_US;
        replica.pass(0);
        final TableWriter writer = new TableWriter(replica.table, replica.health);
        final UnsafeBuffer large = TestReplica.entry("key", "v".repeat(1_000), 0, 0);
        final UnsafeBuffer small = TestReplica.entry("key", "small", 0, 0);
        final UnsafeBuffer message = new UnsafeBuffer(new byte[1_000]);
        final int payload = BatchFlyweight.ENTRY_HEADER_LENGTH;
        for (int offset = 0; offset < large.capacity(); offset += FragmentFlyweight.BYTES_LENGTH)
        {
            final int length = Math.min(FragmentFlyweight.BYTES_LENGTH, large.capacity() - offset);
            BatchFlyweight.entryLength(message, 0, FragmentFlyweight.HEADER_LENGTH + length);
            BatchFlyweight.markFragment(message, 0);
            FragmentFlyweight.putHeader(message, payload, offset == 0 ? 0 : 2, offset, large.capacity());
            message.putBytes(payload + FragmentFlyweight.HEADER_LENGTH, large, offset, length);
            assertTrue(writer.write(message, 0, offset == 0 ? 1 : 3, replica.id, 0));
            if (offset == 0)
            {
                replica.skewUs = 0;
                replica.pass(0);
                BatchFlyweight.entryLength(message, 0, small.capacity());
                message.putBytes(payload, small, 0, small.capacity());
                assertTrue(writer.write(message, 0, 2, replica.id, 0));
            }
        }

        assertEquals("small", replica.get("key"));
    }
}
