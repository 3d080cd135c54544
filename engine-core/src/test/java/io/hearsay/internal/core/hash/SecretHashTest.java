package io.hearsay.internal.core.hash;

import java.util.HashSet;
import java.util.Set;

import org.agrona.collections.Hashing;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SecretHashTest
{
    private static final int MASK = 1_023;
    private static final int COUNT = 4_096;

    /** Each slot receives 32 keys on average. The highest count in 20,000 trials was 68. */
    @Test
    void shouldSpreadKeysThatCollideInAPublicHash()
    {
        final int[] counts = new int[128];
        int found = 0;
        for (long key = 0; found < COUNT; key++)
        {
            if (Hashing.hash(key, MASK) == 0)
            {
                counts[(int)SecretHash.mix(key) & counts.length - 1]++;
                found++;
            }
        }
        for (final int count : counts)
        {
            assertTrue(count < 100, () -> count + " of " + COUNT + " keys in one of " + counts.length + " slots");
        }
    }

    @Test
    void shouldSpreadKeysThatDifferInFewBits()
    {
        for (int shift = 0; shift <= Long.SIZE - 12; shift++)
        {
            final int[] counts = new int[128];
            for (long i = 0; i < COUNT; i++)
            {
                counts[(int)SecretHash.mix(i << shift) & counts.length - 1]++;
            }
            for (final int count : counts)
            {
                assertTrue(count < 100, count + " of " + COUNT + " keys in one of " + counts.length + " slots");
            }
        }
    }

    @Test
    void shouldKeepDistinctKeysDistinct()
    {
        final Set<Long> mixed = new HashSet<>();
        for (long i = 0; i < COUNT; i++)
        {
            mixed.add(SecretHash.mix(i));
            mixed.add(SecretHash.mix(i << 40 | 1L << 63));
        }
        assertEquals(2 * COUNT, mixed.size());
    }
}
