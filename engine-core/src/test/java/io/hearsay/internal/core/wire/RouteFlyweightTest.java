package io.hearsay.internal.core.wire;

import java.util.HexFormat;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RouteFlyweightTest
{
    @Test
    void shouldWriteAndReadUnsignedFields()
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[RouteFlyweight.LENGTH]);

        RouteFlyweight.put(buffer, 0, 0x8102_0304L, 0xF506_0708L, 0x8009, 0xA00B);
        RouteFlyweight.omitted(buffer, 0, 0, RouteFlyweight.tag(0x0001_C00BL));

        assertEquals(0xC00D, RouteFlyweight.omitted(buffer, 0, 0));
        assertEquals("81020304f50607088009a00bc00d" + "0000".repeat(7), HexFormat.of().formatHex(buffer.byteArray()));
        assertEquals(0x8102_0304L, RouteFlyweight.first(buffer, 0));
        assertEquals(0xF506_0708L, RouteFlyweight.last(buffer, 0));
        assertEquals(0x8009, RouteFlyweight.fanout(buffer, 0));
        assertEquals(0xA00B, RouteFlyweight.burst(buffer, 0));
    }

    @Test
    void shouldDerivePositionFromBothHalvesOfNodeId()
    {
        assertEquals(0x8888_8888L, RouteFlyweight.position(0xFEDC_BA98_7654_3210L));
    }
}
