package io.hearsay.internal.core.wire;

import java.util.HexFormat;
import java.util.SplittableRandom;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks the wire encoding against PROTOCOL.md. The expected bytes must never change in protocol version 1.
 */
class FlyweightTest
{
    private static final int AT = 3;
    private static final long ORIGIN = 0x8182_8384_8586_8788L;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[512]);
    private final SplittableRandom random = new SplittableRandom(11);

    @BeforeEach
    void fillWithSentinel()
    {
        buffer.setMemory(0, buffer.capacity(), (byte)0xEE);
    }

    @Test
    void shouldWriteLabelAndHeader()
    {
        PacketFlyweight.putHeader(
            buffer, AT, PacketFlyweight.PULL_SYNC, ORIGIN, 0x0102_0304_0506_0708L, 0x1112_1314_1516_1718L);
        PacketFlyweight.putProtection(buffer, AT, (byte)4, 0x2040, 0xA1A2A3A4);

        assertBytes(
            "03 04 0000203a 01 00 0000 a1a2a3a4 8182838485868788 0102030405060708 1112131415161718",
            PacketFlyweight.BODY_OFFSET);
        assertEquals(38, PacketFlyweight.BODY_OFFSET);
        assertEquals(6, PacketFlyweight.LABEL_LENGTH);
        assertEquals(32, PacketFlyweight.HEADER_LENGTH);
    }

    @Test
    void shouldRoundTripLabelAndHeader()
    {
        for (int i = 0; i < 1_000; i++)
        {
            final byte type = (byte)random.nextInt(256);
            final long sender = random.nextLong();
            final long number = random.nextLong();
            final long sentAtUs = random.nextLong();
            final byte algorithm = (byte)random.nextInt(256);
            final int length = random.nextInt(PacketFlyweight.BODY_OFFSET, 8_193);
            final int keyId = random.nextInt();
            PacketFlyweight.putHeader(buffer, AT, type, sender, number, sentAtUs);
            PacketFlyweight.putProtection(buffer, AT, algorithm, length, keyId);

            assertEquals(type, PacketFlyweight.type(buffer, AT));
            assertEquals(PacketFlyweight.VERSION, PacketFlyweight.version(buffer, AT));
            assertEquals(sender, PacketFlyweight.sender(buffer, AT));
            assertEquals(number, PacketFlyweight.packetNumber(buffer, AT));
            assertEquals(sentAtUs, PacketFlyweight.sentAtUs(buffer, AT));
            assertEquals(algorithm, PacketFlyweight.algorithm(buffer, AT));
            assertEquals(length - PacketFlyweight.LABEL_LENGTH, PacketFlyweight.size(buffer, AT));
            assertEquals(keyId, PacketFlyweight.keyId(buffer, AT));
        }
    }

    @Test
    void shouldUseSpecifiedConstants()
    {
        assertEquals(1, PacketFlyweight.PUSH_MESSAGE);
        assertEquals(2, PacketFlyweight.PUSH_ACK);
        assertEquals(3, PacketFlyweight.PULL_SYNC);
        assertEquals(4, PacketFlyweight.PULL_REQUEST);
        assertEquals(5, PacketFlyweight.PULL_RESPONSE);
        assertEquals(8_192, PacketFlyweight.MAX_PACKET_LENGTH);
        assertEquals(1_050, BatchFlyweight.MAX_PAYLOAD_LENGTH);
    }

    @Test
    void shouldWriteABatch()
    {
        BatchFlyweight.putHeader(buffer, AT, ORIGIN, 0x0102_0304_0506_0708L, 0xCAFEBABE, 200, 0x0203);
        BatchFlyweight.publishedMs(buffer, AT, 0xA1A2_A3A4_A5A6L);
        final int entry = AT + BatchFlyweight.HEADER_LENGTH;
        BatchFlyweight.entryLength(buffer, entry, 2);
        buffer.putByte(entry + 2, (byte)'h');
        buffer.putByte(entry + 3, (byte)'i');
        BatchFlyweight.entryLength(buffer, entry + 4, 0);

        assertBytes("8182838485868788 0102030405060708 c8 00 a1a2a3a4a5a6 cafebabe 0203 0002 6869 0000", 36);
        assertEquals(30, BatchFlyweight.HEADER_LENGTH);
    }

    @Test
    void shouldRoundTripBatchHeader()
    {
        for (int i = 0; i < 1_000; i++)
        {
            final long origin = random.nextLong();
            final long first = random.nextLong();
            final int topic = random.nextInt();
            final int hops = random.nextInt(256);
            final int count = random.nextInt(BatchFlyweight.MAX_COUNT + 1);
            final long publishedMs = random.nextLong(1L << 48);
            BatchFlyweight.putHeader(buffer, AT, origin, first, topic, hops, count);
            assertEquals(0, BatchFlyweight.publishedMs(buffer, AT));
            BatchFlyweight.publishedMs(buffer, AT, publishedMs);

            assertEquals(origin, BatchFlyweight.origin(buffer, AT));
            assertEquals(first, BatchFlyweight.firstSequence(buffer, AT));
            assertEquals(topic, BatchFlyweight.topic(buffer, AT));
            assertEquals(hops, BatchFlyweight.hops(buffer, AT));
            assertEquals(0, BatchFlyweight.flags(buffer, AT));
            assertEquals(publishedMs, BatchFlyweight.publishedMs(buffer, AT));
            assertEquals(count, BatchFlyweight.count(buffer, AT));
        }

        BatchFlyweight.hops(buffer, AT, 255);
        BatchFlyweight.count(buffer, AT, 65_535);
        assertEquals(255, BatchFlyweight.hops(buffer, AT));
        assertEquals(65_535, BatchFlyweight.count(buffer, AT));
    }

    @Test
    void shouldSkipEntries()
    {
        final int[] lengths = {0, 7, 1, 0, 30};
        int at = AT;
        for (final int length : lengths)
        {
            BatchFlyweight.entryLength(buffer, at, length);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH + length;
        }

        assertEquals(AT, BatchFlyweight.skipEntries(buffer, AT, 0));
        assertEquals(AT + 2, BatchFlyweight.skipEntries(buffer, AT, 1));
        assertEquals(AT + 11, BatchFlyweight.skipEntries(buffer, AT, 2));
        assertEquals(at, BatchFlyweight.skipEntries(buffer, AT, lengths.length));
        BatchFlyweight.entryLength(buffer, AT, 8_191);
        assertEquals(8_191, BatchFlyweight.entryLength(buffer, AT));
    }

    @Test
    void shouldWriteAFragment()
    {
        BatchFlyweight.entryLength(buffer, AT, FragmentFlyweight.HEADER_LENGTH + 2);
        assertFalse(BatchFlyweight.isFragment(buffer, AT));
        BatchFlyweight.markFragment(buffer, AT);
        final int fragment = AT + BatchFlyweight.ENTRY_HEADER_LENGTH;
        FragmentFlyweight.putHeader(buffer, fragment, 5, 1_280, 0x00FF_0000);
        buffer.putByte(fragment + FragmentFlyweight.HEADER_LENGTH, (byte)'h');
        buffer.putByte(fragment + FragmentFlyweight.HEADER_LENGTH + 1, (byte)'i');

        assertBytes("800e 00000005 00000500 00ff0000 6869", 16);
        assertTrue(BatchFlyweight.isFragment(buffer, AT));
        assertEquals(14, BatchFlyweight.entryLength(buffer, AT));
        assertEquals(AT + 16, BatchFlyweight.skipEntries(buffer, AT, 1));
        assertEquals(5, FragmentFlyweight.distance(buffer, fragment));
        assertEquals(1_280, FragmentFlyweight.offsetInMessage(buffer, fragment));
        assertEquals(0x00FF_0000, FragmentFlyweight.messageLength(buffer, fragment));
    }

    @Test
    void shouldWriteARange()
    {
        RangeFlyweight.put(buffer, AT, ORIGIN, 1, Long.MAX_VALUE);

        assertBytes("8182838485868788 0000000000000001 7fffffffffffffff", RangeFlyweight.LENGTH);
        assertEquals(24, RangeFlyweight.LENGTH);
        assertEquals(8, RangeFlyweight.TO_LENGTH);
        assertEquals(ORIGIN, RangeFlyweight.origin(buffer, AT));
        assertEquals(1, RangeFlyweight.first(buffer, AT));
        assertEquals(Long.MAX_VALUE, RangeFlyweight.last(buffer, AT));
    }

    @Test
    void shouldWriteAProbeAck()
    {
        AckFlyweight.putHeader(buffer, AT, ORIGIN, 0x0102_0304_0506_0708L);

        assertBytes("8182838485868788 0102030405060708", AckFlyweight.PROBE_LENGTH);
        assertEquals(ORIGIN, AckFlyweight.to(buffer, AT));
        assertEquals(0x0102_0304_0506_0708L, AckFlyweight.packetNumber(buffer, AT));
    }

    @Test
    void shouldWriteACumulativeAck()
    {
        AckFlyweight.putHeader(buffer, AT, ORIGIN, 9);
        AckFlyweight.putPath(buffer, AT, 0xF102_0304, 500, 0x10_0000, 0x2000);
        AckFlyweight.putStream(buffer, AT + AckFlyweight.BROADCAST_OFFSET, 7, 3);
        AckFlyweight.putStream(buffer, AT + AckFlyweight.POINT_TO_POINT_OFFSET, AckFlyweight.NONE, 0);

        assertBytes("8182838485868788 0000000000000009 f1020304 000001f4 00100000 00002000 " +
            "0000000000000007 0000000000000003 ffffffffffffffff 0000000000000000", AckFlyweight.LENGTH);
        assertEquals(0xF102_0304, AckFlyweight.received(buffer, AT));
        assertEquals(500, AckFlyweight.delayUs(buffer, AT));
        assertEquals(0x10_0000, AckFlyweight.receiveWindow(buffer, AT));
        assertEquals(0x2000, AckFlyweight.pushWindow(buffer, AT));
        assertEquals(7, AckFlyweight.contiguous(buffer, AT + AckFlyweight.BROADCAST_OFFSET));
        assertEquals(3, AckFlyweight.highestSkipped(buffer, AT + AckFlyweight.BROADCAST_OFFSET));
        assertEquals(AckFlyweight.NONE, AckFlyweight.contiguous(buffer, AT + AckFlyweight.POINT_TO_POINT_OFFSET));
    }

    @Test
    void shouldWriteAStatusWithRoundedAndSaturatedAges()
    {
        StatusFlyweight.put(buffer, AT, ORIGIN, 2, 9, 4);
        StatusFlyweight.putAges(buffer, AT, Long.MAX_VALUE, 6 * MS_NS - 1);

        assertBytes("8182838485868788 0000000000000002 0000000000000009 0000000000000004 ffffffff 00000005",
            StatusFlyweight.LENGTH);
        assertEquals(ORIGIN, StatusFlyweight.origin(buffer, AT));
        assertEquals(2, StatusFlyweight.first(buffer, AT));
        assertEquals(9, StatusFlyweight.highest(buffer, AT));
        assertEquals(4, StatusFlyweight.start(buffer, AT));
        assertEquals(0xFFFF_FFFFL * MS_NS, StatusFlyweight.streamAgeNs(buffer, AT));
        assertEquals(5 * MS_NS, StatusFlyweight.messageAgeNs(buffer, AT));
    }

    @Test
    void shouldReadDigestCountAsUnsigned()
    {
        buffer.putByte(AT, (byte)200);

        assertEquals(AT + 1 + 200 * RangeFlyweight.LENGTH, StatusFlyweight.firstStatus(buffer, AT));
    }

    private void assertBytes(final String expectedHex, final int length)
    {
        final byte[] actual = new byte[length];
        buffer.getBytes(AT, actual);
        assertEquals(expectedHex.replace(" ", ""), HexFormat.of().formatHex(actual));
        assertEquals((byte)0xEE, buffer.getByte(AT - 1));
        assertEquals((byte)0xEE, buffer.getByte(AT + length));
    }
}
