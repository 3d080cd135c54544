package io.hearsay.internal.core.log;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RetainedIndexTest
{
    private static final int SPAN = 1_500;

    private final RetainedIndex index = new RetainedIndex(512);

    @Test
    void shouldIndexLowestAndHighestLogOffsets()
    {
        index.put(0, 1, 1, 0);
        index.put(0, 2, 1, (1 << 30) - 8);
        assertEquals(0, index.get(0, 1));
        assertEquals((1 << 30) - 8, index.get(0, 2));
        assertEquals(RetainedIndex.NOT_RETAINED, index.get(0, 3));
        assertEquals(RetainedIndex.NOT_RETAINED, index.get(1, 1));
    }

    @Test
    void shouldClearAndReusePages()
    {
        for (int round = 0; round < 100; round++)
        {
            final int count = 512 - 2;
            for (int page = 0; page < count; page++)
            {
                assertTrue(index.hasCapacity(1));
                index.put(7, page * 128L + 1, 1, 8);
            }
            assertEquals(count, index.pagesInUse());
            assertTrue(index.hasCapacity(1));
            assertFalse(index.hasCapacity(128));
            assertEquals(RetainedIndex.NOT_RETAINED, index.get(7, 2), "a used page was not cleared");
            for (int page = 0; page < count; page++)
            {
                index.remove(7, page * 128L + 1, 1);
                index.remove(7, page * 128L + 1, 1); // Removing a sequence twice has no effect.
            }
            assertEquals(0, index.pagesInUse());
        }
    }

    @Test
    void shouldSearchDistantSequencesWithoutVisitingEveryPage()
    {
        index.put(0, 1, 1, 8);
        index.put(0, 1L << 45, 20_000, 16);
        assertEquals(1L << 45, index.next(0, 2, 1L << 60));
        assertEquals((1L << 45) + 20_000, index.nextAbsent(0, 1L << 45));
    }

    @Test
    void shouldIndexSequencesUpToTheMaximum()
    {
        index.put(0, Origin.MAX_SEQUENCE - 200, 100, 8);
        index.put(0, Origin.MAX_SEQUENCE, 1, 16);
        assertEquals(16, index.get(0, Origin.MAX_SEQUENCE));
        assertEquals(Origin.MAX_SEQUENCE, index.next(0, Origin.MAX_SEQUENCE - 100, Origin.MAX_SEQUENCE));
        assertEquals(Origin.MAX_SEQUENCE + 1, index.nextAbsent(0, Origin.MAX_SEQUENCE));
        index.remove(0, Origin.MAX_SEQUENCE, 1);
        assertEquals(Origin.MAX_SEQUENCE - 200, index.next(0, Origin.MAX_SEQUENCE - 500, Origin.MAX_SEQUENCE));
        index.remove(0, Origin.MAX_SEQUENCE - 200, 100);
        assertEquals(0, index.pagesInUse());
    }

    @Test
    void shouldBehaveLikeMapsUnderRandomOperations()
    {
        Seeded.run(8, (random) ->
        {
            final long base = random.nextBoolean() ? 1 : (1L << 62) + random.nextInt(1_000);
            final RetainedIndex tested = new RetainedIndex(256);
            final List<TreeMap<Long, Integer>> models = new ArrayList<>();
            for (int i = 0; i < 4; i++)
            {
                models.add(new TreeMap<>());
            }
            for (int i = 0; i < 3_000; i++)
            {
                final int origin = random.nextInt(models.size());
                change(tested, models.get(origin), origin * 262_143, base, random);
                compare(tested, models.get(origin), origin * 262_143, base, random);
            }
            for (int i = 0; i < models.size(); i++)
            {
                for (final long sequence : models.get(i).keySet())
                {
                    tested.remove(i * 262_143, sequence, 1);
                }
            }
            assertEquals(0, tested.pagesInUse());
        });
    }

    private static void change(
        final RetainedIndex tested,
        final TreeMap<Long, Integer> model,
        final int origin,
        final long base,
        final SplittableRandom random)
    {
        final long first = base + random.nextInt(SPAN);
        final int count = 1 + random.nextInt(1 << random.nextInt(9));
        final int offset = random.nextInt(1 << 27) * 8;
        if (random.nextBoolean() && tested.hasCapacity(count))
        {
            tested.put(origin, first, count, offset);
            for (int i = 0; i < count; i++)
            {
                model.put(first + i, offset);
            }
        }
        else
        {
            tested.remove(origin, first, count);
            model.subMap(first, first + count).clear();
        }
    }

    private static void compare(
        final RetainedIndex tested,
        final TreeMap<Long, Integer> model,
        final int origin,
        final long base,
        final SplittableRandom random)
    {
        final long from = base + random.nextInt(SPAN);
        final long to = from + random.nextInt(SPAN);
        final int value = model.getOrDefault(from, -1);
        assertEquals(value >= 0 ? value : RetainedIndex.NOT_RETAINED, tested.get(origin, from));

        long next = from;
        while (next <= to && !isRetained(model, next))
        {
            next++;
        }
        assertEquals(next, tested.next(origin, from, to));
        long absent = from;
        while (isRetained(model, absent))
        {
            absent++;
        }
        assertEquals(absent, tested.nextAbsent(origin, from));
    }

    private static boolean isRetained(final TreeMap<Long, Integer> model, final long sequence)
    {
        return model.getOrDefault(sequence, -1) >= 0;
    }
}
