package io.hearsay.internal.core.table;

import io.hearsay.internal.core.testing.Seeded;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.table.TestReplica.DAY_US;
import static io.hearsay.internal.core.table.TestReplica.SECOND_US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the restoration of a replica from memory that has survived a crash, possibly with damage. */
class TableRecoveryTest
{
    private static final int LENGTH = 256 * 1024;

    private final TestReplica replica = new TestReplica(1, LENGTH);
    private final TestReplica peer = new TestReplica(2, LENGTH);

    private void write(final int count, final SplittableRandom random)
    {
        for (int i = 0; i < count; i++)
        {
            replica.run(100);
            final String key = "key-" + random.nextInt(300);
            peer.receive(random.nextInt(4) == 0 ? replica.remove(key) : replica.put(key, "v".repeat(100) + i));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100, 5_000, 20_000})
    void shouldRestoreTheValuesAndTheVectorAfterACrash(final int writeCount)
    {
        write(writeCount, new SplittableRandom(1));

        replica.restart(3);

        assertEquals(peer.values(), replica.values());
        assertEquals(peer.table.digest(), replica.table.digest());
        assertEquals(List.of(), replica.errors);
    }

    /** A vector that covered a lost record would make the peer delete that record. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotDeleteValuesOnPeersAfterDamage(final boolean isStalePage)
    {
        final SplittableRandom random = new SplittableRandom(1);
        final UnsafeBuffer memory = replica.buffer();
        final TableLayout layout = new TableLayout(LENGTH);
        final byte[] earlier = new byte[layout.checkpoint(0)];
        int reportCount = 0;
        final int rounds = Seeded.count(20, 200);
        for (int round = 0; round < rounds; round++)
        {
            memory.getBytes(0, earlier);
            write(random.nextInt(2_000), random);
            replica.table.checkpoint(true);
            final Map<String, String> expected = peer.values();
            final int used = (int)replica.table.allocatedLength() + layout.segment(0);
            final int offset = round % 4 == 0 ? random.nextInt(TableLayout.DIRECTORY_OFFSET * 2) : random.nextInt(used);
            if (isStalePage)
            {
                memory.putBytes(offset & -4_096, earlier, offset & -4_096, 4_096);
            }
            else
            {
                memory.putByte(offset, (byte)(memory.getByte(offset) ^ 1 << random.nextInt(Byte.SIZE)));
            }

            replica.errors.clear();
            replica.restart(10 + round);
            reportCount += replica.errors.size();
            assertTrue(replica.values().size() > expected.size() / 2, "round " + round);
            peer.pull(replica);
            replica.pull(peer);

            assertEquals(expected, peer.values(), "round " + round);
            assertEquals(expected, replica.values(), "round " + round);
            replica.table.complete();
        }
        assertTrue(reportCount > rounds / 10, reportCount + " reports");
    }

    /** The first checkpoint of a process is written in the middle of a compaction, when it reserves its slot. */
    @Test
    void shouldResumeACompactionThatACrashHasInterrupted()
    {
        IntStream.range(0, 500).forEach(i -> replica.put("cold-" + i, "v".repeat(200)));
        for (int round = 0; round < 20; round++)
        {
            replica.isCrashingInCheckpoint = true;
            assertThrows(UncheckedIOException.class, () -> IntStream.range(0, 100_000)
                .forEach(i -> assertNotNull(replica.put("hot", "v".repeat(200)))));
            replica.isCrashingInCheckpoint = false;
            replica.restart(10 + round);
        }

        IntStream.range(0, 10_000).forEach(i -> assertNotNull(replica.put("hot", "v".repeat(200))));
        assertEquals(501, replica.values().size());
        assertEquals(List.of(), replica.errors);
    }

    @Test
    void shouldUseTheOlderCheckpointIfTheNewerOneIsTorn()
    {
        write(100, new SplittableRandom(1));
        replica.table.checkpoint(true);
        replica.table.checkpoint(true);
        write(100, new SplittableRandom(2));
        final int slot = new TableLayout(LENGTH).checkpoint(0);
        replica.buffer().setMemory(slot + 8, 40, (byte)0x7F);

        replica.restart(3);

        assertEquals(peer.table.digest(), replica.table.digest());
    }

    @Test
    void shouldAcceptWritesAfterRestoringRandomBytes()
    {
        final byte[] bytes = new byte[replica.buffer().capacity()];
        new SplittableRandom(1).nextBytes(bytes);
        replica.buffer().putBytes(0, bytes);

        replica.restart(3);
        replica.put("key", "value");

        assertEquals(Map.of("key", "value"), replica.values());
        assertTrue(replica.errors.get(0).getMessage().contains("damaged"));
    }

    @Test
    void shouldCountDowntimeTowardTheTimeToLive()
    {
        replica.put("short", "1", 10 * SECOND_US);
        replica.put("long", "2", 100 * SECOND_US);
        replica.run(2 * SECOND_US);
        replica.pass(20 * SECOND_US);

        replica.restart(3);
        replica.run(0);

        assertEquals(Map.of("long", "2"), replica.values());
    }

    @Test
    void shouldNotExpireEntriesAfterARestartWithAWrongClock()
    {
        replica.receive(peer.put("key", "value", 100 * SECOND_US));
        replica.run(2 * SECOND_US);
        replica.skewUs = 40 * DAY_US;
        replica.restart(3);
        replica.run(2 * SECOND_US);

        replica.skewUs = 0;
        replica.pass(0);
        peer.pull(replica);
        replica.run(SECOND_US);

        assertEquals("value", peer.get("key"));
        assertEquals("value", replica.get("key"));
    }
}
