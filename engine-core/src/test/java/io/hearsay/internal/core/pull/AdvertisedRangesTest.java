package io.hearsay.internal.core.pull;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.origin.AdvertisedRange;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AdvertisedRangesTest
{
    private final NodeFixture fixture = new NodeFixture();
    private final NodeComponents node = new NodeComponents(fixture.context(new Settings()));
    private final AdvertisedRanges ranges = new AdvertisedRanges(node.counters, node.peers, 128);
    private final Origin origin = node.store.origins().add(9, 0, 0);

    @Test
    void shouldMergeAdjacentRanges()
    {
        ranges.add(origin, 3, 10, 20);
        ranges.add(origin, 3, 21, 30);
        ranges.add(origin, 3, 5, 9);
        ranges.add(origin, 4, 31, 40);
        assertEquals(List.of("4: 31-40", "3: 5-30"), list());
    }

    @Test
    void shouldRetractAndSplit()
    {
        ranges.add(origin, 3, 10, 20);
        ranges.add(origin, 4, 10, 20);
        ranges.onTimeout(origin, 3);
        ranges.retract(origin, 3, 14, 15);
        assertEquals(List.of("4: 10-20", "3: 10-13", "3: 16-20"), list());
        final AdvertisedRange rest = origin.firstAdvertisedRange().next().next();
        assertEquals(1, rest.timeoutCount(), "a split range inherits the timeout count");
        ranges.retract(origin, 3, 1, 11);
        ranges.retract(origin, 3, 18, 100);
        assertEquals(List.of("4: 10-20", "3: 12-13", "3: 16-17"), list());
        ranges.retract(origin, 3, 1, 100);
        ranges.retract(origin, 4, 10, 20);
        assertTrue(list().isEmpty());
    }

    @Test
    void shouldStopRequestingAfterThreeTimeouts()
    {
        ranges.add(origin, 3, 10, 20);
        ranges.onTimeout(origin, 3);
        ranges.onTimeout(origin, 3);
        ranges.onResponse(origin, 3);
        ranges.onTimeout(origin, 3);
        ranges.onTimeout(origin, 3);
        ranges.onTimeout(origin, 4);
        assertTrue(ranges.isAnyRequestable(origin));
        ranges.onTimeout(origin, 3);
        ranges.onTimeout(origin, 3);
        assertFalse(ranges.isAnyRequestable(origin));
        assertEquals(1, fixture.count(CounterDescriptor.ADVERTISED_RANGES_DROPPED));
        ranges.add(origin, 3, 10, 20);
        assertTrue(ranges.isAnyRequestable(origin), "the range was advertised again");
        assertEquals(List.of("3: 10-20"), list());
    }

    @Test
    void shouldKeepRangeOfUnresponsivePeerWhileMessagesAreMissing()
    {
        node.peers.onPacket(3, 77, 100, 1);
        ranges.add(origin, 3, 1, 2);
        for (int i = 0; i < 3; i++)
        {
            ranges.onTimeout(origin, 3);
        }
        origin.accept(3, 3, 0);
        ranges.purge(origin);
        assertTrue(ranges.isAdvertised(origin, 1, 2), "a gap is not declared yet");
        ranges.retract(origin, 3, 1, 2);
        assertFalse(ranges.isAdvertised(origin, 1, 2));

        ranges.add(origin, 3, 1, 9);
        for (int i = 0; i < 3; i++)
        {
            ranges.onTimeout(origin, 3);
        }
        origin.accept(1, 2, 0);
        ranges.purge(origin);
        assertTrue(list().isEmpty(), "the range is purged once no holes remain");
    }

    @Test
    void shouldReplaceRangeOfUnresponsivePeerWhenFull()
    {
        for (int peer = 0; peer < 64; peer++)
        {
            ranges.add(origin, peer, 10, 20);
        }
        ranges.add(origin, 100, 10, 20);
        assertEquals(1, fixture.count(CounterDescriptor.ADVERTISED_RANGES_DROPPED));
        for (int i = 0; i < 3; i++)
        {
            ranges.onTimeout(origin, 7);
        }
        ranges.add(origin, 100, 10, 20);
        assertEquals(64, list().size());
        assertTrue(list().contains("100: 10-20"));
        assertFalse(list().contains("7: 10-20"));
    }

    @Test
    void shouldPurgeReceivedRangesAndRangesOfUnknownPeers()
    {
        node.peers.onPacket(3, 77, 100, 1);
        ranges.add(origin, 3, 10, 20);
        ranges.add(origin, 5, 10, 20);
        ranges.purge(origin);
        assertEquals(List.of("3: 10-20"), list());
        origin.accept(10, 19, 0);
        ranges.purge(origin);
        assertEquals(1, list().size());
        origin.accept(20, 20, 0);
        ranges.purge(origin);
        assertTrue(list().isEmpty());
    }

    @Test
    void shouldFindMissingMessagesAdvertisedByLivePeers()
    {
        ranges.add(origin, 3, 10, 20);
        assertFalse(ranges.isAdvertised(origin, 15, 15), "not live");
        node.peers.onPacket(3, 77, 100, 1);
        assertTrue(ranges.isAdvertised(origin, 20, 30));
        assertFalse(ranges.isAdvertised(origin, 21, 30));
        assertFalse(ranges.isAdvertised(origin, 1, 9));
        origin.accept(10, 15, 0);
        assertFalse(ranges.advertisesMissing(origin, 3, 1, 15));
        assertTrue(ranges.advertisesMissing(origin, 3, 1, 16));
        assertFalse(ranges.advertisesMissing(origin, 4, 1, 16));
    }

    @Test
    void shouldLimitRangesPerOriginAndInTotal()
    {
        for (int i = 0; i < 72; i++)
        {
            ranges.add(origin, 3, i * 10 + 1, i * 10 + 2);
        }
        assertEquals(64, list().size());
        final Origin other = node.store.origins().add(8, 0, 0);
        final Origin third = node.store.origins().add(7, 0, 0);
        for (int i = 0; i < 64; i++)
        {
            ranges.add(other, 3, i * 10 + 1, i * 10 + 5);
        }
        ranges.add(third, 3, 1, 2);
        assertNull(third.firstAdvertisedRange());
        assertEquals(9, fixture.count(CounterDescriptor.ADVERTISED_RANGES_DROPPED));
        ranges.retract(other, 3, 3, 3); // The pool is too full to split the range, so its upper half is dropped.
        assertFalse(ranges.advertisesMissing(other, 3, 3, 5));
        assertTrue(ranges.advertisesMissing(other, 3, 1, 2));
    }

    @Test
    void shouldBehaveLikeASetUnderRandomOperations()
    {
        Seeded.run(20, (random) ->
        {
            final NodeComponents other = new NodeComponents(new NodeFixture().context(new Settings()));
            final AdvertisedRanges tested = new AdvertisedRanges(other.counters, other.peers, 10_000);
            final Origin of = other.store.origins().add(9, 0, 0);
            other.peers.onPacket(3, 77, 100, 1);
            final TreeSet<Long> model = new TreeSet<>();
            for (int i = 0; i < 300; i++)
            {
                final long first = 1 + random.nextInt(150);
                final long last = first + random.nextInt(12);
                if (random.nextInt(3) > 0)
                {
                    tested.retract(of, 3, first, last);
                    model.subSet(first, last + 1).clear();
                }
                else
                {
                    tested.add(of, 3, first, last);
                    for (long sequence = first; sequence <= last; sequence++)
                    {
                        model.add(sequence);
                    }
                }
                for (long sequence = 1; sequence < 165; sequence++)
                {
                    assertEquals(model.contains(sequence), tested.isAdvertised(of, sequence, sequence));
                }
            }
        });
    }

    private List<String> list()
    {
        final List<String> result = new ArrayList<>();
        for (AdvertisedRange range = origin.firstAdvertisedRange(); range != null; range = range.next())
        {
            result.add(range.address() + ": " + range.first() + "-" + range.last());
        }

        return result;
    }
}
