package io.hearsay.internal.core.wire;

import java.util.SplittableRandom;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.wire.PacketFlyweight.PULL_REQUEST;
import static io.hearsay.internal.core.wire.PacketFlyweight.PULL_RESPONSE;
import static io.hearsay.internal.core.wire.PacketFlyweight.PULL_SYNC;
import static io.hearsay.internal.core.wire.PacketFlyweight.PUSH_ACK;
import static io.hearsay.internal.core.wire.PacketFlyweight.PUSH_MESSAGE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PacketValidatorTest
{
    private static final int LENGTH = 100;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[16 * 1024]);

    @Test
    void shouldAcceptValidHeaders()
    {
        for (byte type = PUSH_MESSAGE; type <= PULL_RESPONSE; type++)
        {
            putHeader(type, LENGTH);
            assertTrue(PacketValidator.isHeaderValid(buffer, 0, LENGTH));
        }
        putHeader(PUSH_MESSAGE, 38);
        assertTrue(PacketValidator.isHeaderValid(buffer, 0, 38));
        putHeader(PUSH_MESSAGE, 8_192);
        assertTrue(PacketValidator.isHeaderValid(buffer, 0, 8_192));
    }

    @Test
    void shouldRejectInvalidLength()
    {
        for (final int length : new int[]{0, 1, 6, 37, 8_193})
        {
            putHeader(PUSH_MESSAGE, length);
            assertFalse(PacketValidator.isHeaderValid(buffer, 0, length));
        }
        putHeader(PUSH_MESSAGE, LENGTH);
        assertFalse(PacketValidator.isHeaderValid(buffer, 0, LENGTH - 1));
        assertFalse(PacketValidator.isHeaderValid(buffer, 0, LENGTH + 1));
    }

    @Test
    void shouldRejectUnknownVersionOrType()
    {
        putHeader(PUSH_MESSAGE, LENGTH);
        buffer.putByte(PacketFlyweight.VERSION_OFFSET, (byte)2);
        assertFalse(PacketValidator.isHeaderValid(buffer, 0, LENGTH));
        for (final int type : new int[]{0, 8, 255})
        {
            putHeader((byte)type, LENGTH);
            assertFalse(PacketValidator.isHeaderValid(buffer, 0, LENGTH));
        }
    }

    @Test
    void shouldReadFlagsAndPaddingOnlyAfterAuthentication()
    {
        putHeader(PUSH_MESSAGE, LENGTH);
        buffer.putByte(PacketFlyweight.FLAGS_OFFSET, (byte)0xFF);
        buffer.putShort(PacketFlyweight.PADDING_OFFSET, (short)0xFFFF);
        assertTrue(PacketValidator.isHeaderValid(buffer, 0, LENGTH));
    }

    @Test
    void shouldIgnoreOnlyNonCriticalUnknownFlags()
    {
        final int end = putBatch(0, 1, 5);
        for (int bit = 0; bit < Byte.SIZE; bit++)
        {
            final byte flags = (byte)(1 << bit);
            buffer.putByte(BatchFlyweight.FLAGS_OFFSET, flags);
            assertEquals(bit < 4, PacketValidator.areFlagsKnown(flags));
            assertEquals(bit < 4 || bit == 5, PacketValidator.arePacketFlagsKnown(flags));
            final int rejection = bit == 4 ? -1 : PacketValidator.UNKNOWN_FLAG;
            assertEquals(bit < 4 ? end : rejection,
                PacketValidator.endOfBatch(buffer, 0, end), "bit 4 requires an authenticator");
            assertEquals(bit < 4, PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, end));
        }
    }

    @Test
    void shouldValidateAuthenticatorLength()
    {
        final int end = putBatch(0, 1, 5);
        BatchFlyweight.hasAuthenticator(buffer, 0, true);
        BatchFlyweight.authenticatorLength(buffer, end, 24);
        final int authenticatorEnd = end + BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH + 24;

        assertTrue(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, authenticatorEnd));
        assertFalse(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, authenticatorEnd - 1));
        assertFalse(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, authenticatorEnd + 1));
        assertFalse(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, end + 1));
        BatchFlyweight.authenticatorLength(buffer, end, 0xFFFF);
        assertFalse(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, authenticatorEnd));
    }

    @Test
    void shouldAcceptProbeAndRejectEmptyResponse()
    {
        assertTrue(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, 0));
        assertFalse(PacketValidator.isBodyValid(PULL_RESPONSE, buffer, 0, 0));
        assertFalse(PacketValidator.isBodyValid((byte)0, buffer, 0, 0));
    }

    @Test
    void shouldAcceptBatchesThatFillTheBodyExactly()
    {
        final int first = putBatch(0, 1, 0, 5, 0);
        final int end = putBatch(first, Long.MAX_VALUE, 3);
        assertTrue(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, end));
        assertTrue(PacketValidator.isBodyValid(PULL_RESPONSE, buffer, 0, end));
        assertEquals(first, PacketValidator.endOfBatch(buffer, 0, end));
        for (int length = 1; length < end; length++)
        {
            assertEquals(length == first, PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, length));
        }
        assertFalse(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, end + 1));
    }

    @Test
    void shouldRejectBatchesWithInvalidSequences()
    {
        assertFalse(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, putBatch(0, 0, 1)));
        assertFalse(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, putBatch(0, -1, 1)));
        assertFalse(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, putBatch(0, Long.MAX_VALUE, 1, 1)));
        assertTrue(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, putBatch(0, Long.MAX_VALUE - 1, 1, 1)));
        assertFalse(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, putBatch(0, 1)));
    }

    @Test
    void shouldRejectOversizedPayload()
    {
        assertTrue(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, putBatch(0, 1, 1_050)));
        assertFalse(PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, putBatch(0, 1, 1_051)));
    }

    @Test
    void shouldAcceptOwnTopicOnlyOnUnfragmentedMessagesOfApplications()
    {
        final int entry = BatchFlyweight.HEADER_LENGTH;
        final int end = putBatch(0, 5, 20);
        BatchFlyweight.putEntryWithTopic(buffer, entry, 7, 16);
        assertEquals(end, PacketValidator.endOfBatch(buffer, 0, end));
        assertEquals(7, BatchFlyweight.entryTopic(buffer, 0, entry));

        BatchFlyweight.putEntryWithTopic(buffer, entry, BatchFlyweight.TABLE_TOPIC, 16);
        assertTrue(PacketValidator.endOfBatch(buffer, 0, end) < 0, "an internal topic in the entry");

        BatchFlyweight.putEntryWithTopic(buffer, entry, 7, -1);
        assertTrue(PacketValidator.endOfBatch(buffer, 0, end) < 0, "a truncated topic");

        BatchFlyweight.putEntryWithTopic(buffer, entry, 0, 16);
        FragmentFlyweight.putHeader(buffer, entry + BatchFlyweight.ENTRY_HEADER_LENGTH, 0, 0, 100);
        buffer.putByte(entry, (byte)(buffer.getByte(entry) | 0x80));
        assertTrue(PacketValidator.endOfBatch(buffer, 0, end) < 0, "a fragment");

        BatchFlyweight.putEntryWithTopic(buffer, entry, 7, 16);
        BatchFlyweight.putHeader(buffer, 0, 1, 5, BatchFlyweight.MEMBER_TOPIC, 1, 1);
        assertTrue(PacketValidator.endOfBatch(buffer, 0, end) < 0, "an internal topic in the header");
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0, 0, 1000, 13, true",
        "9, 8, 999, 1000, 13, true",
        "9, 8, 1000, 1000, 13, false, starts after the end",
        "9, 8, 990, 1000, 23, false, beyond the end",
        "9, 9, 640, 1000, 13, false, before the first message",
        "9, -1, 640, 1000, 13, false",
        "9, 8, -1, 1000, 13, false",
        "9, 8, 0, 1000, 13, false, later fragment at offset 0",
        "9, 0, 640, 1000, 13, false, first fragment not at offset 0",
        "9, 8, 640, 16777216, 652, true",
        "9, 8, 640, 16777217, 652, false, too long",
        "9, 8, 640, -1, 13, false",
        "9, 0, 0, 1, 13, false, the whole message",
        "9, 8, 640, 1000, 12, false, empty",
        "9, 8, 640, 1000, 3, false, shorter than its header"
    })
    void shouldValidateFragmentHeader(
        final long sequence,
        final int distance,
        final int offset,
        final int messageLength,
        final int length,
        final boolean isValid)
    {
        final int end = putBatch(0, sequence, length);
        BatchFlyweight.markFragment(buffer, BatchFlyweight.HEADER_LENGTH);
        FragmentFlyweight.putHeader(
            buffer, BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH, distance, offset, messageLength);

        assertEquals(isValid, PacketValidator.isBodyValid(PUSH_MESSAGE, buffer, 0, end));
    }

    @Test
    void shouldRejectTruncatedRangeRecords()
    {
        RangeFlyweight.put(buffer, 8, 1, 1, 1);
        RangeFlyweight.put(buffer, 32, 1, 5, Long.MAX_VALUE);
        assertTrue(PacketValidator.isBodyValid(PULL_REQUEST, buffer, 0, 56));
        assertFalse(PacketValidator.isBodyValid(PULL_REQUEST, buffer, 0, 55));
        assertFalse(PacketValidator.isBodyValid(PULL_REQUEST, buffer, 0, 7));
    }

    @Test
    void shouldRejectInvalidRanges()
    {
        assertFalse(isRangeValid(0, 5));
        assertFalse(isRangeValid(-3, 5));
        assertFalse(isRangeValid(6, 5));
        assertFalse(isRangeValid(1, -1));
        assertTrue(isRangeValid(5, 5));
    }

    @Test
    void shouldAcceptOnlyProbeAndCumulativeAckLengths()
    {
        for (int length = 0; length < 200; length++)
        {
            assertEquals(
                length == 16 || length >= 64 && length % 8 == 0,
                PacketValidator.isBodyValid(PUSH_ACK, buffer, 0, length));
        }
    }

    @Test
    void shouldRejectSyncWithIncompleteRecords()
    {
        buffer.putByte(0, (byte)1);
        RangeFlyweight.put(buffer, 1, 1, 1, 1);
        StatusFlyweight.put(buffer, 25, 1, 1, 1, 0);
        for (int length = 0; length < 100; length++)
        {
            assertEquals(length == 25 || length == 65, PacketValidator.isBodyValid(PULL_SYNC, buffer, 0, length));
        }
    }

    @Test
    void shouldRejectInconsistentStatus()
    {
        assertTrue(isStatusValid(1, 0, StatusFlyweight.NO_START));
        assertTrue(isStatusValid(6, 5, 5));
        assertFalse(isStatusValid(0, 5, 0));
        assertFalse(isStatusValid(7, 5, 0));
        assertFalse(isStatusValid(1, 5, 6));
        assertFalse(isStatusValid(1, 5, -2));
        assertFalse(isStatusValid(1, -1, StatusFlyweight.NO_START));
    }

    @Test
    void shouldStayWithinBoundsOfRandomBody()
    {
        final SplittableRandom random = new SplittableRandom(5);
        int valid = 0;
        for (int i = 0; i < 100_000; i++)
        {
            final byte[] body = new byte[random.nextInt(80)];
            for (int k = 0; k < body.length; k++)
            {
                // Prefer small byte values, so that many bodies are nearly valid.
                body[k] = (byte)(random.nextInt(4) == 0 ? random.nextInt(256) : random.nextInt(2));
            }
            // The buffer's bounds check fails the test if the validator reads too far.
            final UnsafeBuffer exact = new UnsafeBuffer(body);
            valid += PacketValidator.isBodyValid((byte)random.nextInt(-1, 8), exact, 0, body.length) ? 1 : 0;
        }
        assertTrue(valid > 500, "valid: " + valid);
    }

    private boolean isRangeValid(final long first, final long last)
    {
        RangeFlyweight.put(buffer, RangeFlyweight.TO_LENGTH, 1, first, last);
        return PacketValidator.isBodyValid(PULL_REQUEST, buffer, 0, RangeFlyweight.TO_LENGTH + RangeFlyweight.LENGTH);
    }

    private boolean isStatusValid(final long first, final long highest, final long start)
    {
        buffer.putByte(0, (byte)0);
        StatusFlyweight.put(buffer, 1, 1, first, highest, start);
        return PacketValidator.isBodyValid(PULL_SYNC, buffer, 0, 1 + StatusFlyweight.LENGTH);
    }

    private void putHeader(final byte type, final int length)
    {
        PacketFlyweight.putHeader(buffer, 0, type, 1, 2, 3);
        PacketFlyweight.putProtection(buffer, 0, (byte)0, length, 0);
    }

    private int putBatch(final int offset, final long first, final int... lengths)
    {
        BatchFlyweight.putHeader(buffer, offset, 1, first, 0, 0, lengths.length);
        int at = offset + BatchFlyweight.HEADER_LENGTH;
        for (final int length : lengths)
        {
            BatchFlyweight.entryLength(buffer, at, length);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH + length;
        }

        return at;
    }
}
