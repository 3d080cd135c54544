package io.hearsay.internal.core.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.hearsay.internal.core.testing.Seeded;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class BatchSliceTest
{
    private static final int AT = 3;
    private static final int FIRST = 1_000;
    private static final long TIME_MS = 1_700_000_000_123L;

    private final UnsafeBuffer source = new UnsafeBuffer(new byte[1_024]);
    private final UnsafeBuffer target = new UnsafeBuffer(new byte[1_024]);
    private final BatchSlice slice = new BatchSlice();

    @Test
    void shouldCopyAsManyMessagesAsFitButAtLeastOne()
    {
        Seeded.run(1_000, (random) ->
        {
            final int total = random.nextInt(1, 20);
            final int end = putBatch(total, random.nextInt(30));
            final int skipped = random.nextInt(total);
            final int maxCount = random.nextInt(1, total - skipped + 1);
            final int maxLength = random.nextInt(400);
            slice.select(source, AT, skipped, maxCount, maxLength);

            assertCopied(skipped);
            assertTrue(slice.count() == 1 || slice.length() <= maxLength);
            final int next = skipped + slice.count();
            final int following = BatchFlyweight.ENTRY_HEADER_LENGTH + payloadLength(next);
            assertTrue(
                slice.count() == maxCount || slice.length() + following > maxLength, "another message would fit");

            slice.selectRest(source, AT, end, skipped);
            assertCopied(skipped);
            assertEquals(total - skipped, slice.count());
        });
    }

    @Test
    void shouldPreserveAuthenticatorOnlyForWholeBatch()
    {
        final int authenticator = putBatch(3, 5);
        BatchFlyweight.hasAuthenticator(source, AT, true);
        BatchFlyweight.authenticatorLength(source, authenticator, 8);
        source.putLong(authenticator + BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH, 42);
        final int end = authenticator + BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH + 8;

        slice.selectRest(source, AT, end, 0);
        assertEquals(end - AT, slice.length());
        slice.copyTo(target, AT, 3);
        assertTrue(BatchFlyweight.hasAuthenticator(target, AT));
        assertEquals(end, PacketValidator.endOfBatch(target, AT, end));
        assertEquals(42, target.getLong(end - 8));

        slice.selectRest(source, AT, end, 1);
        assertCopied(1);
        slice.select(source, AT, 0, 3, 1_000);
        assertCopied(0);
    }

    private int putBatch(final int count, final int longest)
    {
        BatchFlyweight.putHeader(source, AT, 7, FIRST, 9, 2, count);
        BatchFlyweight.publishedMs(source, AT, TIME_MS);
        source.putByte(AT + BatchFlyweight.FLAGS_OFFSET, (byte)8);
        int at = AT + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            final int length = i == 0 ? longest : payloadLength(i);
            BatchFlyweight.entryLength(source, at, length);
            source.setMemory(at + BatchFlyweight.ENTRY_HEADER_LENGTH, length, (byte)i);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH + length;
        }
        return at;
    }

    private static int payloadLength(final int index)
    {
        return index * 7 % 31;
    }

    private void assertCopied(final int skipped)
    {
        target.setMemory(0, target.capacity(), (byte)-1);
        slice.copyTo(target, AT, 3);

        assertEquals(AT + slice.length(), PacketValidator.endOfBatch(target, AT, AT + slice.length()));
        assertEquals(7, BatchFlyweight.origin(target, AT));
        assertEquals(FIRST + skipped, BatchFlyweight.firstSequence(target, AT));
        assertEquals(FIRST + skipped, slice.firstSequence());
        assertEquals(9, BatchFlyweight.topic(target, AT));
        assertEquals(TIME_MS, BatchFlyweight.publishedMs(target, AT));
        assertEquals(8, BatchFlyweight.flags(target, AT), "an unknown flag must be preserved");
        assertEquals(3, BatchFlyweight.hops(target, AT));
        assertEquals(slice.count(), BatchFlyweight.count(target, AT));
        int at = AT + BatchFlyweight.HEADER_LENGTH;
        for (int i = skipped; i < skipped + slice.count(); i++)
        {
            final int length = BatchFlyweight.entryLength(target, at);
            assertTrue(i == 0 || length == payloadLength(i));
            assertTrue(length == 0 || target.getByte(at + BatchFlyweight.ENTRY_HEADER_LENGTH) == i);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH + length;
        }
    }
}
