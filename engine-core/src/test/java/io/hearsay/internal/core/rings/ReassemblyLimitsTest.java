package io.hearsay.internal.core.rings;

import java.util.List;

import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.wire.FragmentFlyweight.BYTES_LENGTH;
import static io.hearsay.internal.core.wire.FragmentFlyweight.HEADER_LENGTH;
import static io.hearsay.internal.core.wire.FragmentFlyweight.MAX_MESSAGE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests reassembly with malicious fragments and at its memory limits.
 */
class ReassemblyLimitsTest implements MessageAssembler.Memory
{
    private static final int MIB = 1024 * 1024;
    private static final int CAPACITY = 20 * MIB;
    private static final long HONEST = 1;
    private static final long ATTACKER = 2;

    private final LongArrayList dropped = new LongArrayList(100_000, -1);
    private final UnsafeBuffer fragment = new UnsafeBuffer(new byte[HEADER_LENGTH + BYTES_LENGTH]);
    private long nowNs;
    private long usedLength;
    private long budget = Long.MAX_VALUE;
    private MessageAssembler assembler = newAssembler(CAPACITY);

    @Test
    void shouldBoundTheMemoryForDeclaredLengthsAndFreeItAtClose()
    {
        for (int i = 1; i <= 8; i++)
        {
            add(ATTACKER + i, 1, 0, 1, MAX_MESSAGE_LENGTH);
        }
        add(ATTACKER, 1, 0, 1, Integer.MAX_VALUE);

        assertEquals(MAX_MESSAGE_LENGTH, usedLength);
        assertEquals(7, dropped.size());
        assertTrue(send(HONEST, 1, 0, MIB, MIB));

        assembler.close();
        assembler.close();
        assertEquals(0, usedLength);
        assertEquals(0, assembler.message().capacity());
    }

    @Test
    void shouldPassARefusedMessageAfterItsReportHasThrown()
    {
        assembler = new MessageAssembler(0, this, () -> 0, (origin, first, last) ->
        {
            throw new IllegalStateException();
        });

        assertThrows(IllegalStateException.class, () -> add(HONEST, 1, 0, 1, MIB));
        assertFalse(add(HONEST, 1, 0, 1, MIB));
    }

    @ParameterizedTest
    @CsvSource({"499, 500, 1000", "400, 600, 1000", "500, 500, 2000"})
    void shouldDropFragmentsThatDoNotCoverTheMessageExactly(final int offset, final int length, final int total)
    {
        assertTrue(send(HONEST, 1, 0, 1_000, 1_000));

        assertFalse(add(ATTACKER, 1, 0, 500, 1_000));
        assertFalse(add(ATTACKER, 1, offset, length, total));
        assertEquals(List.of(ATTACKER), dropped);
    }

    @Test
    void shouldNotExposeBytesAfterTheMessage()
    {
        assertTrue(send(HONEST, 1, 0, 5_000, 5_000));
        add(ATTACKER, 1, 0, 1, 2);

        assertTrue(add(ATTACKER, 1, 1, 1, 2));
        assertEquals(2, assembler.message().capacity());
    }

    @Test
    void shouldKeepServingOtherOriginsWhileOneNeverFinishesItsMessages()
    {
        send(HONEST, 1, 0, BYTES_LENGTH, MIB);
        for (int i = 1; i <= 5; i++)
        {
            send(ATTACKER, i, 0, MAX_MESSAGE_LENGTH - 2 * BYTES_LENGTH, MAX_MESSAGE_LENGTH);
        }
        assertTrue(send(HONEST, 1, BYTES_LENGTH, MIB, MIB));
        assertEquals(List.of(), dropped);
    }

    @Test
    void shouldBoundMemoryAndEvictNothingWhenManyOriginsFillThePool()
    {
        send(HONEST, 1, 0, BYTES_LENGTH, 1_000);
        final long allocated = Allocation.of(this::fillPool);

        assertTrue(allocated < CAPACITY + CAPACITY / 5, allocated + " bytes");
        assertTrue(send(HONEST, 1, BYTES_LENGTH, 1_000, 1_000));
    }

    @Test
    void shouldReclaimAbandonedMessagesWhenMemoryIsNeeded()
    {
        fillPool();
        assertFalse(send(HONEST, 1, 0, 1_000, 1_000));
        assertTrue(dropped.containsLong(HONEST));

        nowNs += MessageAssembler.IDLE_TIMEOUT_NS;

        assertTrue(send(HONEST, 10, 0, MAX_MESSAGE_LENGTH, MAX_MESSAGE_LENGTH));
        assertTrue(dropped.containsLong(ATTACKER));
    }

    @Test
    void shouldReportAMessageOnceIfTheBudgetIsExhausted()
    {
        assertTrue(send(HONEST, 1, 0, 1_000, 1_000));
        budget = usedLength;

        assertFalse(send(HONEST, 20, 0, MIB, MIB));
        assertEquals(List.of(HONEST), dropped);
        assertTrue(send(HONEST, 10_000, 0, 1_000, 1_000));
    }

    @Test
    void shouldRecoverAfterIdleMessagesHaveUsedTheWholeBudget()
    {
        fillPool();
        budget = usedLength;
        nowNs += MessageAssembler.IDLE_TIMEOUT_NS;

        assertTrue(send(HONEST, 1, 0, MIB, MIB));
    }

    @ParameterizedTest
    @CsvSource({"4, 16777216", "100, 1048576", "1000, 20000"})
    void shouldReassembleConcurrentMessagesWithoutAllocating(final int origins, final int total)
    {
        assembler = newAssembler(MessageAssembler.MAX_CAPACITY);

        Allocation.assertEndsAtZero(5, () ->
        {
            for (int offset = 0; offset < total; offset += BYTES_LENGTH)
            {
                for (int origin = 1; origin <= origins; origin++)
                {
                    assertEquals(offset + BYTES_LENGTH >= total, send(origin, 1, offset, offset + 1, total));
                }
            }
        });
        assertEquals(List.of(), dropped);
    }

    @Override
    public boolean tryAllocate(final UnsafeBuffer buffer, final int length)
    {
        if (usedLength + length > budget)
        {
            return false;
        }
        usedLength += length;
        return HEAP.tryAllocate(buffer, length);
    }

    @Override
    public void free(final UnsafeBuffer buffer)
    {
        usedLength -= buffer.capacity();
    }

    private MessageAssembler newAssembler(final int capacity)
    {
        return new MessageAssembler(capacity, this, () -> nowNs, (origin, first, last) -> dropped.addLong(origin));
    }

    private void fillPool()
    {
        for (int i = 0; i < 50_000; i++)
        {
            add(ATTACKER + i, 1, 0, 1, 2);
        }
    }

    /** Adds the fragments that start in a range of offsets, and releases the message if they complete it. */
    private boolean send(final long origin, final long first, final int from, final int to, final int total)
    {
        for (int offset = from; offset < to; offset += BYTES_LENGTH)
        {
            if (add(origin, first, offset, Math.min(BYTES_LENGTH, total - offset), total))
            {
                assembler.release();
                return true;
            }
        }
        return false;
    }

    private boolean add(final long origin, final long first, final int offset, final int length, final int total)
    {
        final int distance = (offset + BYTES_LENGTH - 1) / BYTES_LENGTH;
        FragmentFlyweight.putHeader(fragment, 0, distance, offset, total);
        return assembler.add(origin, first + distance, fragment, 0, HEADER_LENGTH + length);
    }
}
