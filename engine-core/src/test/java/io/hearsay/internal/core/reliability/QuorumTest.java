package io.hearsay.internal.core.reliability;

import java.util.Arrays;
import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class QuorumTest
{
    @Test
    void shouldSelectLikeSorting()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final Quorum quorum = new Quorum();
        for (int size = 0; size < 70; size++)
        {
            final long[] values = random.longs(size, 0, 1 + random.nextInt(100)).toArray();
            quorum.clear();
            Arrays.stream(values).forEach(quorum::add);
            Arrays.sort(values);
            for (int i = 0; i < size; i++)
            {
                final int ignored = random.nextInt(size);
                assertEquals(values[ignored], quorum.lowestIgnoring(ignored));
            }
            assertEquals(Long.MAX_VALUE, quorum.lowestIgnoring(size));
        }
    }
}
