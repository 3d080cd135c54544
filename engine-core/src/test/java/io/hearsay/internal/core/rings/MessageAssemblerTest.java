package io.hearsay.internal.core.rings;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MessageAssemblerTest
{
    private static final int LENGTH = 1_000;

    private final List<String> gaps = new ArrayList<>();
    private final MessageAssembler assembler = new MessageAssembler(
        MessageAssembler.MAX_CAPACITY, MessageAssembler.Memory.HEAP, () -> 0,
        (origin, first, last) -> gaps.add(origin + "/" + first + "-" + last));
    private final UnsafeBuffer fragment = new UnsafeBuffer(new byte[FragmentFlyweight.HEADER_LENGTH + LENGTH]);

    @Test
    void shouldReassembleInterleavedStreams()
    {
        final List<int[]> fragments = new ArrayList<>();
        for (int message = 0; message < 20; message++)
        {
            for (int i = 0; i < LENGTH / 100; i++)
            {
                fragments.add(new int[]{message, i});
            }
        }
        fragments.sort(Comparator.comparingInt(next -> next[0] / 2 * 100 + next[1]));

        int complete = 0;
        for (final int[] next : fragments)
        {
            // Both origins use the same sequences.
            final long first = 1 + next[0] / 2 * 1_000;
            if (add(next[0] % 2, first, first + 3 * next[1], 100 * next[1], 100, (byte)next[0]))
            {
                complete++;
                assertEquals(LENGTH, assembler.length());
                assertEquals(first + 3 * (LENGTH / 100 - 1), assembler.sequence());
                for (int i = 0; i < LENGTH; i++)
                {
                    assertEquals((byte)(next[0] + i / 100), assembler.message().getByte(i));
                }
                assembler.release();
            }
        }

        assertEquals(20, complete);
        assertEquals(List.of(), gaps);
    }

    @Test
    void shouldCompleteMessageAgainWhenLastFragmentIsRetried()
    {
        assertFalse(add(1, 5, 5, 0, 900, (byte)1));
        assertTrue(add(1, 5, 6, 900, 100, (byte)1));
        assertTrue(add(1, 5, 6, 900, 100, (byte)1));
        assembler.release();

        assertFalse(add(1, 7, 7, 0, 900, (byte)1), "a reused buffer must start empty");
        assertTrue(add(1, 7, 8, 900, 100, (byte)1));
        assertEquals(8, assembler.sequence());
    }

    @Test
    void shouldSilentlyDiscardMessagesWithMissingFragments()
    {
        assertFalse(add(1, 5, 6, 100, LENGTH - 100, (byte)0), "the start is missing");
        assertFalse(add(1, 10, 10, 0, 100, (byte)0));
        assertFalse(add(1, 10, 12, 200, LENGTH - 200, (byte)0), "the middle is missing");
        assertFalse(add(1, 20, 20, 0, 100, (byte)0), "the end will be missing");
        assertFalse(add(1, 21, 21, 0, 100, (byte)0));

        assertTrue(add(1, 21, 22, 100, LENGTH - 100, (byte)0));
        assertEquals(List.of(), gaps);
    }

    @Test
    void shouldSeparateBroadcastsFromPointToPointMessagesOfOneOrigin()
    {
        final long pointToPoint = BatchFlyweight.MAX_BROADCAST_SEQUENCE + 1;
        add(1, 1, 1, 0, 100, (byte)0);
        add(1, pointToPoint, pointToPoint, 0, 100, (byte)0);

        assertTrue(add(1, pointToPoint, pointToPoint + 1, 100, LENGTH - 100, (byte)0));
        assembler.release();
        assembler.dropIncomplete();
        assertEquals(List.of("1/1-1"), gaps);
    }

    @Test
    void shouldIgnoreAFragmentWithAnInvalidDistance()
    {
        add(1, 5, 5, 0, 100, (byte)0);
        FragmentFlyweight.putHeader(fragment, 0, 6, 100, LENGTH);
        assertFalse(
            assembler.add(1, 6, fragment, 0, FragmentFlyweight.HEADER_LENGTH + 100), "before the first sequence");
        assertTrue(add(1, 5, 7, 100, LENGTH - 100, (byte)0));
    }

    private boolean add(
        final long origin, final long first, final long sequence, final int offset, final int length, final byte value)
    {
        FragmentFlyweight.putHeader(fragment, 0, (int)(sequence - first), offset, LENGTH);
        fragment.setMemory(FragmentFlyweight.HEADER_LENGTH, length, (byte)(value + offset / 100));
        return assembler.add(origin, sequence, fragment, 0, FragmentFlyweight.HEADER_LENGTH + length);
    }
}
