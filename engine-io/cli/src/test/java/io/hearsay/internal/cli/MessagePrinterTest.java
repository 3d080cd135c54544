package io.hearsay.internal.cli;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.engine.MessageHeader;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.member.MemberSnapshot;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

class MessagePrinterTest
{
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private byte[] print(final boolean isJson, final byte[] payload)
    {
        return print(isJson, false, payload);
    }

    private byte[] print(final boolean isJson, final boolean isTerminal, final byte[] payload)
    {
        final PrintStream stream = new PrintStream(out, false, UTF_8);
        new MessagePrinter(stream, new PrintWriter(stream), isJson, isTerminal)
            .onMessage(new UnsafeBuffer(payload), 0, payload.length, MessageHeader.of(0xAB, 7, -1));
        stream.flush();
        return out.toByteArray();
    }

    @Test
    void shouldPrintPayloadUnchanged()
    {
        assertArrayEquals(new byte[]{(byte)0xFF, 0, 'x', '\n'}, print(false, new byte[]{(byte)0xFF, 0, 'x'}));
    }

    @Test
    void shouldEscapeTerminalControlCharacters()
    {
        final String hostile = "{\"h\u00e9\":1}\u001b]0;owned\u0007\u009b2J\r\nhearsay: \u202efake\u2069\u007f\t\\";

        assertEquals(
            "00000000000000ab: " +
            "{\"h\u00e9\":1}\\u001b]0;owned\\u0007\\u009b2J\\r\\nhearsay: \\u202efake\\u2069\\u007f\\t\\\\\n",
            new String(print(false, true, hostile.getBytes(UTF_8)), UTF_8));
    }

    @Test
    void shouldPrintJsonLines()
    {
        assertEquals(
            "{\"origin\":\"00000000000000ab\",\"sequence\":7,\"topic\":-1,\"text\":\"text " +
            "\\\"hé\\\"\\\\\\t\\u0001\"}\n",
            new String(print(true, "text \"hé\"\\\t\u0001".getBytes(UTF_8)), UTF_8));
    }

    @Test
    void shouldPrintBinaryPayloadAsBase64InJson()
    {
        assertEquals(
            "{\"origin\":\"00000000000000ab\",\"sequence\":7,\"topic\":-1,\"text\":\"/wB4\"," +
            "\"textEncoding\":\"base64\"}\n",
            new String(print(true, new byte[]{(byte)0xFF, 0, 'x'}), UTF_8));
    }

    @Test
    void shouldShowMalformedBytesOnATerminal()
    {
        final byte[] payload = {(byte)0xFF, (byte)0xC3, (byte)0xA9, (byte)0xE2, (byte)0x82};

        assertEquals("00000000000000ab: \\xff\u00e9\\xe2\\x82\n", new String(print(false, true, payload), UTF_8));
    }

    @Test
    void shouldOmitSeparatorsInRawMode()
    {
        final PrintStream stream = new PrintStream(out, true, UTF_8);
        final MessagePrinter printer = MessagePrinter.raw(stream, new PrintWriter(stream));
        printer.onMessage(new UnsafeBuffer(new byte[]{0, 27, '\r'}), 0, 3, MessageHeader.of(0xAB, 7, 0));
        printer.onMessage(new UnsafeBuffer(new byte[]{'x'}), 0, 1, MessageHeader.of(0xAB, 8, 0));

        assertArrayEquals(new byte[]{0, 27, '\r', 'x'}, out.toByteArray());
    }

    @Test
    void shouldOmitUnknownAddressOfJoiningMember()
    {
        final StringWriter err = new StringWriter();
        new MessagePrinter(new PrintStream(out), new PrintWriter(err), false, false)
            .onMember(Member.Event.JOINED, MemberSnapshot.unknown(0xAB, Member.State.ALIVE));
        assertEquals("hearsay: 00000000000000ab joined", err.toString().strip());
    }

    @Test
    void shouldGrowBufferForLargePayload()
    {
        final byte[] payload = new byte[8_096];
        payload[8_095] = 1;

        assertEquals(8_097, print(false, payload).length);
    }

    @Test
    void shouldPrintPointToPointGapWithoutInternalOffset()
    {
        final PrintStream stream = new PrintStream(out, true, UTF_8);
        final long first = BatchFlyweight.MAX_BROADCAST_SEQUENCE + 1;
        new MessagePrinter(stream, new PrintWriter(stream), true, false).onGap(0xAB, first, first + 1, GapCause.LOST);

        assertEquals(
            "{\"origin\":\"00000000000000ab\",\"gap\":\"lost\",\"pointToPointFirst\":1,\"pointToPointLast\":2}\n",
            out.toString(UTF_8));
    }
}
