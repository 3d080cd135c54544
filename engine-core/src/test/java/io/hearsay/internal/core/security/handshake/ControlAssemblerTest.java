package io.hearsay.internal.core.security.handshake;

import java.util.Random;

import io.hearsay.internal.core.wire.ControlFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ControlAssemblerTest
{
    private final UnsafeBuffer fragment = new UnsafeBuffer(new byte[PacketFlyweight.MAX_PACKET_LENGTH]);
    private final byte[] message = new byte[3 * ControlFlyweight.DATA_LENGTH - 1];
    private int dropCount;
    private final ControlAssembler assembler = new ControlAssembler(() -> dropCount++);

    @Test
    void shouldCombineRepeatedFragmentsInAnyOrderPerSource()
    {
        new Random(1).nextBytes(message);
        final long id = ControlSender.idOf(message);

        assertNull(add(1, id, 2));
        assertNull(add(1, id, 2));
        assertNull(add(1, id, 0));
        assertNull(add(2, id, 1));
        assertArrayEquals(message, add(1, id, 1));
        assertEquals(0, dropCount);
    }

    @Test
    void shouldDropMessageThatDoesNotMatchItsId()
    {
        for (int index = 0; index < 3; index++)
        {
            assertNull(add(1, 42, index));
        }

        assertEquals(1, dropCount);
        assertEquals(0, assembler.length());
    }

    @Test
    void shouldBoundMemoryOfIncompleteMessages()
    {
        for (int id = 0; id < 1_000; id++)
        {
            add(1, id, 0);
            assertTrue(assembler.length() <= ControlAssembler.CAPACITY);
        }

        assertEquals(1_000 - ControlAssembler.CAPACITY / message.length, dropCount);
    }

    private byte[] add(final long source, final long id, final int index)
    {
        ControlFlyweight.put(fragment, 0, ControlFlyweight.HANDSHAKE_REQUEST, id, message, index);
        return assembler.add(source, fragment, 0);
    }
}
