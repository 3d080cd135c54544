package io.hearsay.internal.core.peer;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class KnownAddressesTest
{
    private static final int LIMIT = 60;
    private static final int NONE = -1;

    @Test
    void shouldTrackPeersAndCandidatesUnderRandomOperations()
    {
        Seeded.run(50, (random) ->
        {
            final KnownAddresses tested = new KnownAddresses();
            final TreeSet<Integer> live = new TreeSet<>();
            final TreeSet<Integer> discovered = new TreeSet<>();
            final Map<Integer, Peer> peers = new HashMap<>();
            for (int step = 0; step < 500; step++)
            {
                final int address = random.nextInt(LIMIT);
                tested.ensureLimit(address + 1);
                switch (random.nextInt(6))
                {
                    case 0 ->
                    {
                        tested.addCandidate(address);
                        live.add(address);
                    }
                    case 1 ->
                    {
                        tested.removeCandidate(address);
                        live.remove(address);
                    }
                    case 2 ->
                    {
                        if (!peers.containsKey(address))
                        {
                            peers.put(address, new Peer(step, address, null, null));
                            tested.add(peers.get(address));
                        }
                    }
                    case 3 ->
                    {
                        if (peers.containsKey(address))
                        {
                            tested.remove(peers.remove(address));
                        }
                    }
                    case 4 ->
                    {
                        final boolean isDiscovered = random.nextBoolean();
                        tested.discovered.set(address, isDiscovered);
                        discovered.add(address);
                        discovered.removeIf((other) -> other == address && !isDiscovered);
                    }
                    default -> assertSelected(tested, live, peers.keySet(), random.nextInt(LIMIT), random);
                }
                assertSelected(tested, live, peers.keySet(), live.size(), random);
                assertEquals(peers.size(), tested.peerCount());
                for (int at = 0; at < LIMIT; at++)
                {
                    assertEquals(live.contains(at), tested.isCandidate(at));
                    assertEquals(discovered.contains(at), tested.isDiscovered(at));
                    assertSame(peers.get(at), tested.peer(at));
                }
            }
        });
    }

    @Test
    void shouldTolerateOutOfRangeHandles()
    {
        final KnownAddresses tested = new KnownAddresses();
        for (final int address : new int[] {-1, Integer.MIN_VALUE, 16, 1_000_000, Integer.MAX_VALUE})
        {
            assertNull(tested.peer(address));
            assertFalse(tested.isCandidate(address));
            assertFalse(tested.isDiscovered(address));
        }
    }

    private static void assertSelected(
        final KnownAddresses tested,
        final TreeSet<Integer> live,
        final Set<Integer> peers,
        final int count,
        final RandomGenerator random)
    {
        final int[] selected = new int[LIMIT];
        final int selectedCount = tested.select(random, selected, count, NONE, NONE);
        final TreeSet<Integer> distinct = new TreeSet<>();
        for (int i = 0; i < selectedCount; i++)
        {
            distinct.add(selected[i]);
        }
        final TreeSet<Integer> seen = new TreeSet<>(live);
        seen.retainAll(peers);
        assertEquals(live.size(), tested.candidateCount());
        assertEquals(seen.size(), tested.candidatePeerCount());
        assertEquals(Math.min(count, seen.size()), distinct.size());
        assertTrue(seen.containsAll(distinct));
    }
}
