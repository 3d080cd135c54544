package io.hearsay.internal.core.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MINUTE_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.wire.PacketFlyweight.BODY_OFFSET;
import static io.hearsay.internal.core.wire.PacketFlyweight.PULL_REQUEST;
import static io.hearsay.internal.core.wire.PacketFlyweight.PULL_RESPONSE;
import static io.hearsay.internal.core.wire.PacketFlyweight.PULL_SYNC;
import static io.hearsay.internal.core.wire.PacketFlyweight.PUSH_ACK;
import static io.hearsay.internal.core.wire.PacketFlyweight.PUSH_MESSAGE;
import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that the flyweights produce the examples in PROTOCOL.md. The encrypted examples were generated with
 * independent OCB and HKDF implementations, and the engine-crypto tests cover some of them.
 */
class ProtocolExamplesTest
{
    private static final long A = 0xfedc_ba98_7654_3210L;
    private static final long B = 0x0123_4567_89ab_cdefL;
    private static final long PUBLISHED_MS = 1_700_000_000_000L;
    private static final int CLEAR_KEY_ID = 0x94ff2735;

    private static String examples;

    private final UnsafeBuffer packet = new UnsafeBuffer(ByteBuffer.allocateDirect(1_024));

    @BeforeAll
    static void read() throws IOException
    {
        final String protocol = Files.readString(Path.of("PROTOCOL.md"), UTF_8);
        examples = protocol.substring(protocol.indexOf("## 12. Examples")).replaceAll("\\s", "");
    }

    @Test
    void shouldMatchPushExample()
    {
        int end = BODY_OFFSET;
        BatchFlyweight.putHeader(packet, end, A, 1, 7, 1, 2);
        BatchFlyweight.publishedMs(packet, end, PUBLISHED_MS);
        end += BatchFlyweight.HEADER_LENGTH;
        BatchFlyweight.entryLength(packet, end, 2);
        packet.putBytes(end + BatchFlyweight.ENTRY_HEADER_LENGTH, "hi".getBytes(US_ASCII));
        end = BatchFlyweight.skipEntries(packet, end, 1);
        BatchFlyweight.entryLength(packet, end, 0);
        end = BatchFlyweight.skipEntries(packet, end, 1);
        assertDocumented(PUSH_MESSAGE, end);

        PacketFlyweight.putHeader(packet, 0, PUSH_MESSAGE, A, 5, 1_700_000_000_000_000L);
        PacketFlyweight.putProtection(packet, 0, (byte)0, end, CLEAR_KEY_ID);
        assertTrue(PacketValidator.isHeaderValid(packet, 0, end));
        assertTrue(examples.contains(hex(0, end)), hex(0, end));
    }

    @Test
    void shouldMatchMixedTopicExample()
    {
        BatchFlyweight.putHeader(packet, BODY_OFFSET, A, 3, 7, 1, 2);
        BatchFlyweight.publishedMs(packet, BODY_OFFSET, PUBLISHED_MS);
        final int first = BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;
        BatchFlyweight.entryLength(packet, first, 2);
        packet.putBytes(first + BatchFlyweight.ENTRY_HEADER_LENGTH, "hi".getBytes(US_ASCII));
        final int second = BatchFlyweight.skipEntries(packet, first, 1);
        BatchFlyweight.putEntryWithTopic(packet, second, 8, 2);
        packet.putBytes(
            second + BatchFlyweight.ENTRY_HEADER_LENGTH + BatchFlyweight.TOPIC_LENGTH, "ho".getBytes(US_ASCII));
        assertDocumented(PUSH_MESSAGE, BatchFlyweight.skipEntries(packet, second, 1));
    }

    @Test
    void shouldMatchAckExamples()
    {
        AckFlyweight.putHeader(packet, BODY_OFFSET, A, 6);
        assertDocumented(PUSH_ACK, BODY_OFFSET + AckFlyweight.PROBE_LENGTH);

        AckFlyweight.putHeader(packet, BODY_OFFSET, A, 5);
        AckFlyweight.putPath(packet, BODY_OFFSET, 36, 500, 1 << 20, 1 << 20);
        AckFlyweight.putStream(packet, BODY_OFFSET + AckFlyweight.BROADCAST_OFFSET, 2, 0);
        AckFlyweight.putStream(packet, BODY_OFFSET + AckFlyweight.POINT_TO_POINT_OFFSET, AckFlyweight.NONE, 0);
        assertDocumented(PUSH_ACK, BODY_OFFSET + AckFlyweight.LENGTH);
    }

    @Test
    void shouldMatchSyncExample()
    {
        packet.putByte(BODY_OFFSET, (byte)1);
        RangeFlyweight.put(packet, BODY_OFFSET + StatusFlyweight.DIGEST_COUNT_LENGTH, 0xdc74_637e_3ece_ec27L,
            RangeFlyweight.TABLE_DIGEST, RangeFlyweight.TABLE_DIGEST);
        assertDocumented(PULL_SYNC, appendStatus());
    }

    @Test
    void shouldMatchHandoverAndLagExamples()
    {
        final int record = BODY_OFFSET + StatusFlyweight.DIGEST_COUNT_LENGTH;
        packet.putByte(BODY_OFFSET, (byte)1);
        RangeFlyweight.put(packet, record, RangeFlyweight.RELEASE, RangeFlyweight.HANDOVER, RangeFlyweight.HANDOVER);
        assertDocumented(PULL_SYNC, record + RangeFlyweight.LENGTH);

        RangeFlyweight.put(packet, record, B << 1 | 1, RangeFlyweight.LAG, RangeFlyweight.LAG);
        assertDocumented(PULL_SYNC, appendStatus());
    }

    @Test
    void shouldMatchRouteExample()
    {
        assertEquals(0x8888_8888L, RouteFlyweight.position(B));
        RouteFlyweight.put(packet, BODY_OFFSET, 1L << 31, RouteFlyweight.MAX_POSITION, 4, 9);
        RouteFlyweight.omitted(packet, BODY_OFFSET, 0, RouteFlyweight.tag(RouteFlyweight.position(B)));
        final int batch = BODY_OFFSET + RouteFlyweight.LENGTH;
        BatchFlyweight.putHeader(packet, batch, A, 5, 7, 1, 1);
        BatchFlyweight.publishedMs(packet, batch, PUBLISHED_MS);
        final int entry = batch + BatchFlyweight.HEADER_LENGTH;
        BatchFlyweight.entryLength(packet, entry, 2);
        packet.putBytes(entry + BatchFlyweight.ENTRY_HEADER_LENGTH, "hi".getBytes(US_ASCII));

        final String body = hex(BODY_OFFSET, BatchFlyweight.skipEntries(packet, entry, 1));
        assertTrue(examples.contains(body), body);
    }

    @Test
    void shouldMatchRequestAndResponseExamples()
    {
        packet.putLong(BODY_OFFSET, B, BIG_ENDIAN);
        RangeFlyweight.put(packet, BODY_OFFSET + RangeFlyweight.TO_LENGTH, A, 11, 20);
        assertDocumented(PULL_REQUEST, BODY_OFFSET + RangeFlyweight.TO_LENGTH + RangeFlyweight.LENGTH);

        BatchFlyweight.putHeader(packet, BODY_OFFSET, A, 2, 7, 3, 1);
        BatchFlyweight.publishedMs(packet, BODY_OFFSET, PUBLISHED_MS);
        BatchFlyweight.entryLength(packet, BODY_OFFSET + BatchFlyweight.HEADER_LENGTH, 0);
        assertDocumented(
            PULL_RESPONSE, BODY_OFFSET + BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH);
    }

    @Test
    void shouldMatchPointToPointExample()
    {
        BatchFlyweight.putHeader(packet, BODY_OFFSET, B, BatchFlyweight.MAX_BROADCAST_SEQUENCE + 1, 7, 1, 1);
        BatchFlyweight.publishedMs(packet, BODY_OFFSET, PUBLISHED_MS);
        final int entry = BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;
        BatchFlyweight.entryLength(packet, entry, 2);
        packet.putBytes(entry + BatchFlyweight.ENTRY_HEADER_LENGTH, "hi".getBytes(US_ASCII));
        assertDocumented(PUSH_MESSAGE, BatchFlyweight.skipEntries(packet, entry, 1));
    }

    @Test
    void shouldMatchTableSyncExamples()
    {
        TableSyncFlyweight.putHeader(packet, 0, TableSyncFlyweight.REQUEST, 7);
        TableSyncFlyweight.putPartHeader(packet, 0, 65, 0);
        final String request = hex(0, TableSyncFlyweight.PART_OFFSET);
        assertEquals(65, TableSyncFlyweight.summaryLength(packet, 0));
        TableSyncFlyweight.putHeader(packet, 0, TableSyncFlyweight.KEY, 7);
        TableSyncFlyweight.digest(packet, 0, B);
        final String key = hex(0, TableSyncFlyweight.KEY_OFFSET);
        assertEquals(B, TableSyncFlyweight.digest(packet, 0));
        TableSyncFlyweight.putHeader(packet, 0, TableSyncFlyweight.END, 7);
        TableSyncFlyweight.count(packet, 0, 3);
        assertEquals(3, TableSyncFlyweight.count(packet, 0));

        final String end = hex(0, TableSyncFlyweight.END_LENGTH);
        TableSyncFlyweight.putHeader(packet, 0, TableSyncFlyweight.COMPARE, 8);
        TableSyncFlyweight.bits(packet, 0, 11);
        assertEquals(11, TableSyncFlyweight.bits(packet, 0));

        final String expected = request + key + end + hex(0, TableSyncFlyweight.COMPARE_LENGTH);
        assertTrue(examples.contains(expected), expected);
    }

    @Test
    void shouldMatchProbeExample()
    {
        final int end = BODY_OFFSET + 6;
        PacketFlyweight.putHeader(packet, 0, PUSH_MESSAGE, A, 6, 1_700_000_000_000_000L);
        PacketFlyweight.padding(packet, 0, 6);
        PacketFlyweight.putProtection(packet, 0, (byte)0, end, CLEAR_KEY_ID);
        assertTrue(PacketValidator.isHeaderValid(packet, 0, end));
        assertEquals(6, PacketFlyweight.padding(packet, 0));
        assertTrue(examples.contains(hex(0, end)), hex(0, end));
    }

    /** Appends the examples' status to the records of a sync, and returns the end of the packet. */
    private int appendStatus()
    {
        final int status = StatusFlyweight.firstStatus(packet, BODY_OFFSET);
        StatusFlyweight.put(packet, status, A, 21, 50, 40);
        StatusFlyweight.putAges(packet, status, MINUTE_NS, 5 * MS_NS);
        return status + StatusFlyweight.LENGTH;
    }

    private void assertDocumented(final byte type, final int end)
    {
        final String body = hex(BODY_OFFSET, end);
        assertTrue(PacketValidator.isBodyValid(type, packet, BODY_OFFSET, end - BODY_OFFSET), body);
        assertTrue(examples.contains(body), body);
    }

    private String hex(final int from, final int to)
    {
        final byte[] bytes = new byte[to - from];
        packet.getBytes(from, bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
