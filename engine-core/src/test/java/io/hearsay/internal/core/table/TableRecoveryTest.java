package io.hearsay.internal.core.table;

import java.util.Arrays;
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
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the restoration of a replica from a checkpoint and the writes that were journaled after its beginning. */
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
            journal(random.nextInt(4) == 0 ? replica.remove(key) : replica.put(key, "v".repeat(100) + i));
        }
    }

    private void journal(final UnsafeBuffer write)
    {
        replica.archive.journal(write, replica.wallUs());
        peer.receive(write);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100, 5_000})
    void shouldRestoreTheValuesAndTheVectorIfWritesOverlapTheCheckpoint(final int writesPerStep)
    {
        final SplittableRandom random = new SplittableRandom(1);
        write(2_000, random);
        for (final CheckpointWriter checkpoints = replica.beginCheckpoint(); checkpoints.isBusy();)
        {
            write(writesPerStep, random);
            replica.cycle(checkpoints::onCycle);
        }
        write(writesPerStep, random);

        replica.restore(3);

        assertEquals(peer.values(), replica.values());
        assertEquals(peer.table.digest(), replica.table.digest());
    }

    /** A vector that covered a lost write would make the peer delete that write. */
    @Test
    void shouldNotDeleteValuesOnPeersIfTheWritesDuringACheckpointWereLost()
    {
        IntStream.range(0, 400).forEach(i -> peer.receive(replica.put("old-" + i, "v".repeat(200))));
        final CheckpointWriter checkpoints = replica.beginCheckpoint();
        for (int step = 0; checkpoints.isBusy(); step++)
        {
            for (int i = 0; i < 20; i++)
            {
                peer.receive(replica.put("key-" + step + "-" + i, "v"));
            }
            replica.cycle(checkpoints::onCycle);
        }
        final Map<String, String> expected = peer.values();

        replica.restore(3);
        assertTrue(replica.values().size() < expected.size());
        peer.pull(replica);
        replica.pull(peer);

        assertEquals(expected, peer.values());
        assertEquals(expected, replica.values());
    }

    @Test
    void shouldNotRestoreTheVectorIfAnEntryIsMalformed()
    {
        write(1_000, new SplittableRandom(1));
        replica.restart(3);
        final Map<String, String> expected = peer.values();
        replica.archive.stored = replica.archive.stored.stream().map(frame -> frame.type() == CheckpointWriter.ENTRY ?
            new MemoryArchive.Frame(frame.type(), Arrays.copyOf(frame.bytes(), 9)) : frame).toList();

        replica.restore(4);
        peer.pull(replica);

        assertEquals(expected, peer.values());
    }

    @Test
    void shouldAcceptWritesAfterRestoringRandomFrames()
    {
        final SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 200; round++)
        {
            replica.archive.stored = IntStream.range(0, 8).mapToObj(i ->
            {
                final byte[] bytes =
                    new byte[random.nextBoolean() ? CheckpointWriter.HEADER_LENGTH : random.nextInt(99)];
                random.nextBytes(bytes);
                return new MemoryArchive.Frame((byte)random.nextInt(6), bytes);
            }).toList();

            replica.restore(10 + round);
            replica.put("key", "value");

            assertEquals("value", replica.get("key"));
        }
    }

    @Test
    void shouldRefuseACheckpointThatDoesNotFit()
    {
        IntStream.range(0, 400).forEach(i -> replica.put("key-" + i, "v".repeat(200)));
        replica.tableLength = LENGTH / 4;

        assertTrue(assertThrows(IllegalStateException.class, () -> replica.restart(3)).getMessage()
            .contains("Increase hearsay.tableLength"));
    }

    @Test
    void shouldCountDowntimeTowardTheTimeToLive()
    {
        replica.put("short", "1", 10 * SECOND_US);
        replica.put("long", "2", 100 * SECOND_US);
        replica.restart(3);
        journal(replica.put("short in journal", "3", 10 * SECOND_US));
        journal(replica.put("long in journal", "4", 100 * SECOND_US));
        replica.pass(20 * SECOND_US);

        replica.restore(4);
        replica.run(0);

        assertEquals(Map.of("long", "2", "long in journal", "4"), replica.values());
    }

    @ParameterizedTest
    @ValueSource(ints = {-40, 40})
    void shouldKeepTheTimeToLiveOfNewWritesWhenTheDowntimeIsCorrected(final int skewDays)
    {
        replica.restart(3);
        replica.pass(100 * SECOND_US);
        peer.pass(100 * SECOND_US);
        replica.skewUs = skewDays * DAY_US;
        replica.restore(4);
        IntStream.range(0, 200).forEach(i -> replica.put("own-" + i, "v".repeat(200), 10 * SECOND_US));

        replica.skewUs = 0;
        replica.pass(0);
        replica.receive(peer.put("pushed", "value", 10 * SECOND_US));
        replica.table.confirmClock(Long.MAX_VALUE);

        replica.run(9 * SECOND_US);
        assertEquals(201, replica.values().size());
        replica.run(2 * SECOND_US);
        assertEquals(0, replica.values().size());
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
