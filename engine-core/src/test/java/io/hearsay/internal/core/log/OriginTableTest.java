package io.hearsay.internal.core.log;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OriginTableTest
{
    private final OriginTable table = new OriginTable(4, 16, false, new RetainedIndex(8));

    @Test
    void shouldFindByIdAndIndexUntilEvicted()
    {
        final Origin origin = table.add(-1, 5);
        assertFalse(origin.window.isStarted());
        origin.window.start(10);
        assertSame(origin, table.find(-1));
        assertSame(origin, table.at(origin.index()));
        assertEquals(10, origin.window.base());
        table.evict(origin, 0);
        assertNull(table.find(-1));
        assertNull(table.at(origin.index()));
        assertEquals(10, table.tombstone(-1));
        assertEquals(0, table.tombstone(0));
        assertEquals(0, table.count());
    }

    @Test
    void shouldRememberWhichMessagesOfAnEvictedOriginWereMissed()
    {
        final Origin origin = table.add(1, 0);
        origin.window.start(0);
        origin.window.restore(10, 4);
        table.evict(origin, 0);
        assertEquals(4, table.highestMissed(1));
        assertEquals(4, table.add(1, 0).window.highestMissed());

        table.addTombstone(2, 10, 0);
        assertEquals(10, table.highestMissed(2));
        assertEquals(10, table.add(2, 0).window.highestMissed());
    }

    @Test
    void shouldReuseIndexesOfEvictedOrigins()
    {
        for (long id = 0; id < 4; id++)
        {
            assertFalse(table.isFull());
            table.add(id, 0);
        }
        assertTrue(table.isFull());
        final int index = table.find(2).index();
        table.evict(table.find(2), 0);
        assertFalse(table.isFull());
        assertEquals(index, table.add(77, 0).index());
        assertTrue(table.isFull());
        assertEquals(4, table.indexLimit());
    }

    @Test
    void shouldResumeAfterTombstoneSequence()
    {
        addTombstone(9, 50);

        final Origin again = table.add(9, 0);

        assertTrue(again.window.isStarted());
        assertEquals(50, again.window.base());
        assertEquals(0, table.tombstone(9), "the receive window replaces the tombstone");
    }

    @Test
    void shouldRememberEvictionTimeOfLastDiscardedTombstone()
    {
        for (long id = 1; id <= 16; id++)
        {
            table.addTombstone(id, 1, 100 * id);
        }
        assertEquals(Long.MIN_VALUE, table.tombstoneEvictedNs());

        table.addTombstone(17, 1, 1_700);

        assertEquals(100, table.tombstoneEvictedNs());
    }

    @Test
    void shouldEvictTheOldestTombstone()
    {
        for (long id = 1; id <= 16; id++)
        {
            addTombstone(id, id);
        }
        assertEquals(1, table.tombstone(1));
        addTombstone(17, 17);
        assertEquals(0, table.tombstone(1));
        assertEquals(2, table.tombstone(2));
        assertEquals(17, table.tombstone(17));
    }

    @Test
    void shouldRefreshTombstoneWhenOriginIsEvictedAgain()
    {
        addTombstone(1, 10);
        for (long id = 2; id <= 15; id++)
        {
            addTombstone(id, id);
        }
        addTombstone(1, 20); // Origin 1 returns and is evicted again, so its tombstone becomes the newest.
        assertEquals(20, table.tombstone(1));
        for (long id = 100; id < 104; id++)
        {
            addTombstone(id, 1);
            assertEquals(20, table.tombstone(1), "the refreshed tombstone must not be evicted");
        }
    }

    @Test
    void shouldStayConsistentUnderRandomOperations()
    {
        Seeded.run(20, (random) ->
        {
            final OriginTable tested = new OriginTable(8, 16, false, new RetainedIndex(8));
            final Map<Long, Long> known = new HashMap<>();
            final Map<Long, Long> tombstones = new HashMap<>();
            for (int i = 0; i < 3_000; i++)
            {
                final long id = random.nextInt(40);
                if (known.containsKey(id))
                {
                    final Origin origin = tested.find(id);
                    assertSame(origin, tested.at(origin.index()));
                    assertEquals(known.remove(id), origin.window.highest());
                    tested.evict(origin, 0);
                    tombstones.put(id, origin.window.highest());
                    assertEquals(origin.window.highest(), tested.tombstone(id), "fresh tombstone");
                }
                else if (!tested.isFull())
                {
                    final long tombstone = tested.tombstone(id);
                    assertTrue(tombstone == 0 || tombstone == tombstones.get(id));
                    final Origin origin = addStarted(tested, id);
                    origin.accept(origin.window.base() + 1, 5, 0);
                    known.put(id, origin.window.highest());
                }
                verify(tested, known);
            }
        });
    }

    private static void verify(final OriginTable tested, final Map<Long, Long> known)
    {
        assertEquals(known.size(), tested.count());
        final Set<Integer> indexes = new HashSet<>();
        for (int index = 0; index < tested.indexLimit(); index++)
        {
            if (tested.at(index) != null)
            {
                assertTrue(known.containsKey(tested.at(index).id()));
                indexes.add(index);
            }
        }
        assertEquals(known.size(), indexes.size());
        assertEquals(known.size() == 8, tested.isFull());
    }

    private static Origin addStarted(final OriginTable origins, final long id)
    {
        final Origin origin = origins.add(id, 0);
        if (!origin.window.isStarted())
        {
            origin.window.start(0);
        }
        return origin;
    }

    private void addTombstone(final long id, final long highest)
    {
        final Origin origin = addStarted(table, id);
        if (highest > origin.window.base())
        {
            origin.accept(origin.window.base() + 1, (int)(highest - origin.window.base()), 0);
        }
        table.evict(origin, 0);
    }
}
