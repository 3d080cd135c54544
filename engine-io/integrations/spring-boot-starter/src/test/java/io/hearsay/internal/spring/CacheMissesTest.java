package io.hearsay.internal.spring;

import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

class CacheMissesTest
{
    private long nowNs;
    private final CacheMisses misses = new CacheMisses(() -> nowNs);

    private void evictByOtherMisses()
    {
        IntStream.range(0, CacheMisses.MAX_COUNT / 2).forEach(key -> misses.add(key, 9));
    }

    @Test
    void shouldLimitTheStampOfAPutWhileTheLoadOfAnEvictedMissMayBeRunning()
    {
        nowNs = CacheMisses.MAX_LOAD_NS - 1;
        misses.add("slow", 5);
        assertEquals(Long.MAX_VALUE, misses.maxStamp());

        evictByOtherMisses();
        nowNs += CacheMisses.MAX_LOAD_NS;

        assertNull(misses.poll("slow"));
        assertEquals(5, misses.maxStamp());
        nowNs += 2 * CacheMisses.MAX_LOAD_NS;
        assertEquals(Long.MAX_VALUE, misses.maxStamp());
    }

    @Test
    void shouldNotLimitStampsAfterEvictingAMissThatNoLoadHasFollowed()
    {
        misses.add("absent", 5);
        nowNs = CacheMisses.MAX_LOAD_NS;

        evictByOtherMisses();

        assertEquals(Long.MAX_VALUE, misses.maxStamp());
    }
}
