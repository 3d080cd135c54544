package io.hearsay.internal.core.reliability;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MemberCountsTest
{
    private final MemberCounts counts = new MemberCounts();

    @Test
    void shouldCountOnlyThisNodeBeforeAnyBroadcastHasSettled()
    {
        assertEquals(1, counts.minAfter(0));
    }

    @Test
    void shouldReturnLowestCountOfLaterBroadcasts()
    {
        counts.add(10, 5);
        counts.add(20, 2);
        counts.add(30, 4);
        counts.add(40, 3);
        counts.add(50, 6);

        assertEquals(2, counts.minAfter(0));
        assertEquals(2, counts.minAfter(19));
        assertEquals(3, counts.minAfter(20));
        assertEquals(6, counts.minAfter(40));
        assertEquals(6, counts.minAfter(50));
    }
}
