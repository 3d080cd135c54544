package io.hearsay.internal.core.counters;

import java.nio.ByteBuffer;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

class MemberDescriptionsTest
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(MemberDescriptions.length(2)));
    private final MemberDescriptions descriptions = new MemberDescriptions(buffer, 0, 2);

    @Test
    void shouldReturnDescriptionOnlyForMemberInSlot()
    {
        descriptions.put(0, 7, new byte[MemberDescriptions.MAX_LENGTH + 1]);
        descriptions.put(1, 8, new byte[]{1, 2});

        assertEquals(MemberDescriptions.MAX_LENGTH, descriptions.get(0, 7).length);
        assertArrayEquals(new byte[]{1, 2}, descriptions.get(1, 8));
        assertNull(descriptions.get(1, 7));
        descriptions.free(1);
        assertNull(descriptions.get(1, 8));
    }

    @Test
    void shouldIgnoreUnfinishedAndCorruptSlots()
    {
        descriptions.put(0, 7, new byte[]{1});

        buffer.putLong(0, 3);
        assertNull(descriptions.get(0, 7));
        buffer.putLong(0, 4);
        buffer.putLong(2 * Long.BYTES, Integer.MAX_VALUE);
        assertNull(descriptions.get(0, 7));
        assertEquals(0, new MemberDescriptions(buffer, 8, 2).slotCount());
    }
}
