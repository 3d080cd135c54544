package io.hearsay.internal.core.pull;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PendingResponseTest
{
    private static final int STREAMS = 3;
    private static final int SPAN = 40;

    private final PendingResponse response = new PendingResponse();

    @Test
    void shouldNotPostponeTheStatusOnceAnUnavailableMessageIsRequestedAgain()
    {
        for (int attempt = 0; attempt < 2; attempt++)
        {
            response.add(1, 5, 30);
            response.skip(1, 5, 9);
            response.skip(1, 10, 12);
            assertFalse(response.isStatusDue());

            response.add(1, 5, 30);
            response.skip(1, 5, 9);
            assertTrue(response.isStatusDue());
            assertEquals(5, response.pollMissing(1));
            assertFalse(response.isStatusDue());
        }
    }

    @Test
    void shouldBehaveLikeOneSetPerStreamUnderRandomOperations()
    {
        Seeded.run(20, (random) ->
        {
            response.begin(null);
            final BitSet[] model = new BitSet[STREAMS];
            Arrays.setAll(model, (i) -> new BitSet());
            for (int i = 0; i < 2_000; i++)
            {
                final int stream = random.nextInt(STREAMS);
                final BitSet set = model[stream];
                final long id = stream - 1; // Stream IDs can be negative.
                final boolean isAdding = set.isEmpty() || random.nextInt(3) > 0;
                final int first = isAdding ? 1 + random.nextInt(SPAN) : set.nextSetBit(0);
                final int last = first + random.nextInt(isAdding ? 4 : SPAN / 2);
                set.set(first, last + 1, isAdding);
                if (isAdding)
                {
                    assertTrue(response.add(id, first, last));
                }
                else
                {
                    response.remove(id, first, last);
                }

                for (int other = 0; other < STREAMS; other++)
                {
                    verify(other - 1, model[other]);
                }
                assertEquals(Arrays.stream(model).allMatch(BitSet::isEmpty), response.isEmpty());
            }
        });
    }

    @Test
    void shouldMergeButNotAddRangesWhenFull()
    {
        for (int i = 1; i <= PendingResponse.MAX_RANGES; i++)
        {
            assertTrue(response.add(9, 2L * i, 2L * i));
        }

        assertFalse(response.add(8, 1, 1));
        assertTrue(response.add(9, 3, Long.MAX_VALUE));
        assertTrue(response.add(8, 1, 1));

        assertEquals(2, response.first(response.lowest(9)));
        assertEquals(Long.MAX_VALUE, response.last(response.lowest(9)));
        response.remove(9, 2, Long.MAX_VALUE);
        assertEquals(-1, response.lowest(9));
    }

    @Test
    void shouldServeStreamsRoundRobin()
    {
        response.add(7, 1, 1);
        response.add(7, 5, 5);
        response.add(-3, 1, 1);
        response.add(9, 1, 1);

        assertEquals(List.of(7L, 9L, -3L, 7L), LongStream.generate(this::takeTurn).limit(4).boxed().toList());
    }

    @Test
    void shouldResumeAfterTheStreamThatWasRead()
    {
        LongStream.rangeClosed(1, 3).forEach(id -> response.add(id, 1, 1));
        assertEquals(1, takeTurn());

        response.readToken = 0;
        response.onTurn(3);
        response.readToken = JournalResponder.NONE;

        assertEquals(2, takeTurn());
    }

    @Test
    void shouldRememberLowestSkippedSequenceOnce()
    {
        response.add(9, 5, 20);
        response.skip(9, 5, 7);
        response.skip(9, 8, 9);

        assertEquals(10, response.first(response.lowest(9)));
        assertEquals(0, response.pollMissing(8));
        assertEquals(5, response.pollMissing(response.missingId()));
        assertFalse(response.hasMissing());
    }

    private long takeTurn()
    {
        final long id = response.id(response.nextStream());
        response.onTurn(id);
        return id;
    }

    private void verify(final long id, final BitSet expected)
    {
        final int at = response.lowest(id);
        assertEquals(expected.isEmpty(), at < 0);
        if (at >= 0)
        {
            assertEquals(expected.nextSetBit(0), response.first(at));
            assertEquals(expected.nextClearBit(expected.nextSetBit(0)) - 1, response.last(at));
        }
    }
}
