package io.hearsay.internal.cache;

import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class KeyIndexTest
{
    @Test
    void shouldKeepTheOtherKeysOfASharedFingerprint()
    {
        final KeyIndex<String> index = new KeyIndex<>(key -> true);
        index.add(1, "a");
        index.add(1, "b");
        index.add(1, "a");
        index.add(2, "c");
        index.remove(1, "a");
        index.remove(1, "c");
        index.add(1, "d");

        assertEquals(Set.of("b", "d"), index.removeAll(1));
        assertEquals(Set.of(), index.removeAll(1));
        assertEquals(1, index.size());
    }

    @Test
    void shouldDropEvictedKeysAtAConstantCostForEachKey()
    {
        final AtomicInteger newest = new AtomicInteger();
        final AtomicInteger checkCount = new AtomicInteger();
        final KeyIndex<Integer> index = new KeyIndex<>(key ->
        {
            checkCount.incrementAndGet();
            return key >= newest.get() - 100;
        });
        for (int key = 0; key < 10_000; key++)
        {
            newest.set(key);
            index.add(key % 7, key);
            assertTrue(index.size() <= 202, "size " + index.size());
        }

        assertTrue(checkCount.get() <= 20_000, checkCount + " checks");
        assertTrue(index.removeAll(9_900 % 7).contains(9_900));
    }
}
