package io.hearsay.internal.shm;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static io.hearsay.internal.shm.ReceiptHistory.CAPACITY;
import static io.hearsay.internal.shm.ReceiptOutcome.PENDING;
import static io.hearsay.internal.shm.ReceiptOutcome.UNKNOWN;
import static io.hearsay.internal.shm.ReceiptOutcome.isConfirmed;
import static io.hearsay.internal.shm.ReceiptOutcome.memberCount;
import static io.hearsay.internal.shm.ReceiptOutcome.of;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class ReceiptHistoryTest
{
    private final UnsafeBuffer header = new UnsafeBuffer(ByteBuffer.allocateDirect(PageAlignment.PAGE_SIZE));
    private final ReceiptHistory writer = new ReceiptHistory(header);
    private final ReceiptHistory reader = new ReceiptHistory(header);
    private long confirmed;
    private long unconfirmed;

    @Test
    void shouldKeepOutcomeOfEachMessage()
    {
        assertEquals(PENDING, outcome(1));
        settle(16, of(true, 5));
        settle(32, of(false, 2));
        settle(48, of(true, 3));

        assertEquals(of(true, 5), outcome(16));
        assertEquals(of(false, 2), outcome(17));
        assertEquals(of(false, 2), outcome(32));
        assertEquals(of(true, 3), outcome(48));
        assertEquals(PENDING, outcome(49));
    }

    @Test
    void shouldExtendAnOutcomeOnlyOverTheMessagesThatShareIt()
    {
        settle(16, of(true, 3));
        settle(32, of(true, 4));
        settle(48, of(true, 3));
        settle(64, of(true, 3));

        assertEquals(16, reader.lastWithSameOutcome(16));
        assertEquals(32, reader.lastWithSameOutcome(32));
        assertEquals(64, reader.lastWithSameOutcome(33));
    }

    @Test
    void shouldCombineOutcomesOfRange()
    {
        settle(1, of(false, 4));
        settle(2, of(true, 5));
        settle(3, of(true, 3));
        settle(4, of(true, 6));

        assertEquals(of(false, 4), reader.outcome(1, 2));
        assertEquals(of(true, 3), reader.outcome(2, 4));
        assertEquals(PENDING, reader.outcome(2, 5));
    }

    @Test
    void shouldUseOneEntryForEqualOutcomes()
    {
        settle(1, of(true, 5));
        for (int position = 2; position < 10 * CAPACITY; position++)
        {
            settle(position, of(false, 1));
        }

        assertEquals(of(true, 5), outcome(1));
    }

    @Test
    void shouldBeConservativeOnlyAfterOverflow()
    {
        settle(1, of(true, 9));
        settle(2, of(false, 8));
        settle(3, of(true, 7));
        for (int position = 4; position <= CAPACITY; position++)
        {
            settle(position, of(true, 3 + position % 2));
        }
        assertEquals(of(true, 9), outcome(1));

        for (int position = CAPACITY + 1; position <= CAPACITY + 3; position++)
        {
            settle(position, of(true, 3 + position % 2));
        }
        assertEquals(UNKNOWN, outcome(1));
        assertEquals(UNKNOWN, outcome(2));
        assertEquals(of(true, 3), outcome(3));
        assertEquals(of(true, 4), outcome(5));
    }

    @Test
    void shouldNotConfirmFailedMessagesIfBothPositionsAdvance()
    {
        writer.onSettled(32, 16, 3);

        assertEquals(of(false, 3), outcome(16));
        assertEquals(of(true, 3), outcome(32));
    }

    @Test
    void shouldTolerateCorruptHeader()
    {
        final SplittableRandom random = new SplittableRandom(35);
        final byte[] bytes = new byte[header.capacity()];
        for (int position = 1; position <= 1_000; position++)
        {
            random.nextBytes(bytes);
            header.putBytes(0, bytes);
            assertTrue(memberCount(outcome(position)) >= 0);

            settle(position, of(true, position));
            assertEquals(of(true, position), outcome(position));
        }
    }

    @Test
    void shouldNeverOverstateWhileEntriesAreOverwritten()
    {
        final long last = 2_000_000;
        final CompletableFuture<Void> writing = CompletableFuture.runAsync(() ->
        {
            for (long position = 1; position <= last; position++)
            {
                settle(position, outcomeFor(position));
            }
        });

        do
        {
            final long position = Math.max(1, reader.confirmedPosition() - CAPACITY + 2);
            final int actual = outcome(position);
            assertTrue(memberCount(actual) <= memberCount(outcomeFor(position)));
            assertTrue(!isConfirmed(actual) || isConfirmed(outcomeFor(position)));
        }
        while (!writing.isDone());

        writing.join();
        assertEquals(outcomeFor(last), outcome(last));
    }

    private static int outcomeFor(final long position)
    {
        return of(position % 3 != 0, 1 + (int)(position % 7));
    }

    private int outcome(final long position)
    {
        return reader.outcome(position, position);
    }

    private void settle(final long position, final int outcome)
    {
        if (isConfirmed(outcome))
        {
            confirmed = position;
        }
        else
        {
            unconfirmed = position;
        }
        writer.onSettled(confirmed, unconfirmed, memberCount(outcome));
    }
}
