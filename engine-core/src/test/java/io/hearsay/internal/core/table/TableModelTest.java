package io.hearsay.internal.core.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import io.hearsay.internal.core.testing.Seeded;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.table.TestReplica.DAY_US;
import static io.hearsay.internal.core.table.TestReplica.SECOND_US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks random histories against a reference model. The histories span weeks and include loss, reordering, clock
 * skew, crashes, empty joiners, full replicas, purged tombstones, expiry, and sync sessions that overlap with writes or
 * are abandoned. Set <code>table.seeds</code> to run more histories.
 */
class TableModelTest
{
    private static final int LENGTH = 64 * 1024;
    private static final int KEYS = 6;
    private static final int FILLERS = 95;

    private final List<TestReplica> replicas = new ArrayList<>();
    private final Map<TestReplica, TestReplica.Session> sessions = new HashMap<>();
    private final List<UnsafeBuffer> writes = new ArrayList<>();

    /** The values that a writer could see when it replaced or removed them. */
    private final Set<String> replaced = new HashSet<>();
    private SplittableRandom random;
    private long nextId;
    private long elapsedUs;

    @Test
    void shouldConvergeWithoutLosingOrResurrectingValues()
    {
        for (int seed = 0; seed < Integer.getInteger("table.seeds", Seeded.count(10, 150)); seed++)
        {
            try
            {
                new TableModelTest().run(seed);
            }
            catch (final AssertionError | RuntimeException ex)
            {
                throw new AssertionError("Seed " + seed + ": " + ex, ex);
            }
        }
    }

    private void run(final long seed)
    {
        random = new SplittableRandom(seed);
        IntStream.range(0, 3).forEach(i -> join());
        for (int step = random.nextInt(20, 300); step > 0; step--)
        {
            act(any());
            advance(random.nextInt(100) == 0 && elapsedUs < 25 * DAY_US ? random.nextLong(4 * DAY_US) : 10);
        }

        advance(2 * SECOND_US);
        for (int round = 0; round < 4; round++)
        {
            for (final TestReplica replica : replicas)
            {
                empty(replica);
                replicas.stream().filter(peer -> peer != replica).forEach(replica::pull);
            }
            advance(2 * SECOND_US);
        }
        check();
    }

    private void act(final TestReplica replica)
    {
        final int action = random.nextInt(100);
        if (action < 20)
        {
            write(replica, "key-" + random.nextInt(KEYS));
        }
        else if (action < 45 && !writes.isEmpty())
        {
            replica.receive(writes.get(Math.max(0, writes.size() - 1 - random.nextInt(action < 40 ? 6 : 60))));
        }
        else if (action < 48)
        {
            replica.purgeTombstones();
        }
        else if (action == 48)
        {
            IntStream.range(0, FILLERS).forEach(i -> replica.put("filler-" + i, "f".repeat(400)));
        }
        else if (action == 49)
        {
            empty(replica);
        }
        else if (action == 50 && replicas.size() < 5)
        {
            join();
        }
        else if (action == 51)
        {
            sessions.entrySet().removeIf(session -> session.getKey() == replica || session.getValue().peer == replica);
            replica.restart(++nextId);
            replica.table.complete();
        }
        else if (action < 56 || !sessions.containsKey(replica))
        {
            final TestReplica peer = any();
            sessions.compute(replica, (key, old) -> peer == replica ? null : new TestReplica.Session(replica, peer));
        }
        else if (sessions.get(replica).step(random.nextInt(1, 300)))
        {
            sessions.remove(replica);
        }
    }

    private void write(final TestReplica replica, final String key)
    {
        final String old = replica.get(key);
        final String value = writes.size() + "v".repeat(random.nextInt(400));
        final int kind = random.nextInt(10);
        final UnsafeBuffer write;
        if (kind < 4)
        {
            write = replica.remove(key);
        }
        else if (kind == 4)
        {
            write = replica.put(key, value, SECOND_US);
        }
        else
        {
            write = replica.put(key, value);
        }
        assertTrue(write != null || kind >= 4, "A removal was rejected");
        if (write != null)
        {
            writes.add(write);
            replaced.add(old);
        }
    }

    private void empty(final TestReplica replica)
    {
        replica.values().keySet().stream().filter(key -> key.startsWith("filler-")).forEach(replica::remove);
    }

    private void join()
    {
        final TestReplica replica = new TestReplica(++nextId, LENGTH);
        replica.skewUs = random.nextInt(200);
        replica.pass(elapsedUs);
        replicas.add(replica);
    }

    private void advance(final long durationUs)
    {
        elapsedUs += durationUs;
        replicas.forEach(replica -> replica.run(durationUs));
    }

    private TestReplica any()
    {
        return replicas.get(random.nextInt(replicas.size()));
    }

    private void check()
    {
        final Map<String, String> values = replicas.get(0).values();
        for (final TestReplica replica : replicas)
        {
            assertEquals(values, replica.values(), "diverged");
            assertEquals(replicas.get(0).table.digest(), replica.table.digest(), "different vectors");
        }
        values.forEach((key, value) -> assertFalse(replaced.contains(value), () -> "resurrected " + key));

        final Map<String, UnsafeBuffer> newest = new HashMap<>();
        writes.forEach(write -> newest.merge(
            TestReplica.key(write, 0), write, (old, next) -> EntryFlyweight.isNewer(next, 0, old, 0) ? next : old));
        newest.forEach((key, write) ->
        {
            final String value = TestReplica.value(write, 0, write.capacity());
            if (EntryFlyweight.hasExpiry(write, 0))
            {
                assertNotEquals(value, values.get(key), "not expired");
            }
            else if (!EntryFlyweight.isRemoved(write, 0))
            {
                assertEquals(value, values.get(key), "lost");
            }
        });
    }
}
