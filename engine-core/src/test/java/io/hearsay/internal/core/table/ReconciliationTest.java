package io.hearsay.internal.core.table;

import java.util.List;
import java.util.Map;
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
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the replication rules between replicas that exchange entries directly. */
class ReconciliationTest
{
    private static final int LENGTH = 256 * 1024;

    private final TestReplica a = new TestReplica(1, LENGTH);
    private final TestReplica b = new TestReplica(2, LENGTH);
    private final TestReplica c = new TestReplica(3, LENGTH);

    private void run(final long durationUs)
    {
        List.of(a, b, c).forEach(replica -> replica.run(durationUs));
    }

    @Test
    void shouldKeepAKeyRemovedAfterItsTombstoneWasPurged()
    {
        final UnsafeBuffer put = a.put("key", "value");
        b.receive(put);
        a.remove("key");
        a.purgeTombstones();

        assertEquals(MergeResult.SUPERSEDED, a.receive(put));
        a.pull(b);
        c.pull(a);
        assertEquals(MergeResult.SUPERSEDED, c.receive(put));
        b.pull(c);

        List.of(a, b, c).forEach(replica -> assertEquals(Map.of(), replica.values()));
        assertEquals(a.table.digest(), b.table.digest());
    }

    @Test
    void shouldKeepARemovalThatWasMadeDuringAnIncompleteSync()
    {
        a.put("key", "value");
        List.of("second", "third").forEach(a::remove); // These keep the session incomplete.
        final TestReplica.Session session = new TestReplica.Session(b, a);
        while (b.get("key") == null)
        {
            assertFalse(session.step(1));
        }
        b.remove("key");
        b.purgeTombstones();

        b.pull(a);
        a.pull(b);

        assertNull(b.get("key"));
        assertNull(a.get("key"));
    }

    @Test
    void shouldCopyEveryKeyAlthoughWritesOutpaceTheScan()
    {
        final SplittableRandom random = new SplittableRandom(1);
        IntStream.range(0, 200).forEach(i -> a.put("key-" + i, "v"));
        final TestReplica.Session session = new TestReplica.Session(b, a);
        for (int step = 0; !session.step(1); step++)
        {
            assertTrue(step < 20_000, "The scan keeps following the writes.");
            a.pass(1);
            random.ints(3, 0, 200).forEach(i -> a.put("key-" + i, "w"));
        }

        assertEquals(a.values().keySet(), b.values().keySet());
    }

    @Test
    void shouldNotCoverAWriteThatDidNotFit()
    {
        final TestReplica small = new TestReplica(4, LENGTH / 4);
        IntStream.range(0, 300).forEach(i -> a.put("key-" + i, "v".repeat(200)));

        assertTrue(small.pull(a).reconciliation.hasRejected());
        a.pull(small);
        assertEquals(300, a.values().size());

        IntStream.range(0, 200).forEach(i -> a.remove("key-" + i));
        a.purgeTombstones();
        small.pull(a);
        assertFalse(small.pull(a).reconciliation.hasRejected());
        assertEquals(a.values(), small.values());
        assertEquals(a.table.digest(), small.table.digest());
    }

    @Test
    void shouldNotDeleteAValueThatIsOverwrittenDuringTheScan()
    {
        IntStream.range(0, 500).forEach(i -> b.receive(a.put("key-" + i, "old")));
        IntStream.range(0, 10).forEach(i -> a.put("missing-" + i, "value"));
        final TestReplica.Session session = new TestReplica.Session(b, a);
        session.step(0);

        IntStream.range(0, 500).forEach(i -> a.put("key-" + i, "new"));
        while (!session.step(100))
        {
            b.pass(1);
        }

        assertEquals(510, b.values().size());
    }

    @Test
    void shouldMergeTwoReplicasThatHaveBothDroppedWriters()
    {
        a.pull(b);
        b.pull(a);
        for (final TestReplica replica : List.of(a, b))
        {
            run(SECOND_US);
            replica.remove("key");
            replica.id += 10;
            replica.put("key-" + replica.id, "value");
        }
        run(31 * DAY_US);

        a.pull(b);
        b.pull(a);

        assertEquals(2, b.values().size());
        assertEquals(a.values(), b.values());
    }

    @Test
    void shouldRememberAnEvictionAfterACrash()
    {
        b.receive(a.putEphemeral("service", "address"));
        run(SECOND_US);
        run(3_590 * SECOND_US);
        run(20 * SECOND_US);
        assertEquals(0, b.table.usedLength());

        b.restart(4);
        a.pull(b);

        assertEquals("address", a.get("service"));
    }

    @Test
    void shouldConvergeAroundAWriteThatNoReplicaHas()
    {
        a.put("lost", "1");
        b.receive(a.put("kept", "2"));
        c.pull(b);
        c.remove("kept");
        c.purgeTombstones();
        b.pull(c);

        assertEquals(Map.of(), b.values());
        assertEquals(c.table.digest(), b.table.digest());
    }

    /** Finding 7 of the security review: a digest that omits the value lets a member split the replicas permanently. */
    @Test
    void shouldDetectDifferentValuesWithTheSameDot()
    {
        final UnsafeBuffer entry = c.put("limit", "100");
        a.receive(entry);
        entry.putStringWithoutLengthAscii(entry.capacity() - 3, "999");
        b.receive(entry);
        assertNotEquals(a.table.digest(), b.table.digest());

        a.pull(b);
        b.pull(a);

        assertEquals(a.values(), b.values());
    }

    @Test
    void shouldWriteAfterAPeerHasClaimedLaterWritesOfThisNode()
    {
        b.table.cover(a.id, 1);
        b.table.cover(a.id, 2);
        a.pull(b);

        assertEquals(MergeResult.STORED, b.receive(a.put("key", "value")));
    }

    @Test
    void shouldTransferLittleToRepairFewDifferences()
    {
        final TestReplica large = new TestReplica(4, 32 * 1024 * 1024);
        final TestReplica copy = new TestReplica(5, 32 * 1024 * 1024);
        final int count = Seeded.count(20_000, 100_000);
        IntStream.range(0, count).forEach(i -> copy.receive(large.put("key-" + i, "v".repeat(20))));
        IntStream.range(0, 10).forEach(i -> large.put("key-" + i, "changed"));

        final long length = copy.pull(large).transferredLength;

        assertTrue(length < 100_000, length + " bytes");
        assertEquals(large.table.digest(), copy.table.digest());
    }

    @Test
    void shouldExpireEntriesRegardlessOfWallClocks()
    {
        a.skewUs = -DAY_US;
        c.skewUs = DAY_US;
        run(0);
        final UnsafeBuffer put = a.put("key", "value", 10 * SECOND_US);
        run(2 * SECOND_US);
        b.table.apply(put, 0, put.capacity(), a.wallUs());
        run(4 * SECOND_US);
        c.pull(b);
        run(3 * SECOND_US);
        List.of(a, b, c).forEach(replica -> assertEquals("value", replica.get("key")));

        run(SECOND_US);

        List.of(a, b, c).forEach(replica -> assertEquals(0, replica.table.usedLength()));
    }

    @Test
    void shouldStoreTheLongestTimeToLive()
    {
        a.put("key", "value", Long.MAX_VALUE / 1_000);
        b.pull(a);

        assertEquals(Map.of("key", "value"), b.values());
    }

    @Test
    void shouldLetAPutThatArrivesAfterItsExpiryRemoveTheOlderValue()
    {
        b.receive(a.put("key", "old"));
        final UnsafeBuffer put = a.put("key", "new", SECOND_US);
        run(2 * SECOND_US);

        b.receive(put);

        assertNull(b.get("key"));
    }

    @Test
    void shouldHideAnExpiredValueBeforeThePausedEngineNoticesIt()
    {
        a.put("key", "value", SECOND_US);

        a.pass(SECOND_US);

        assertNull(a.get("key"));
        assertEquals(Map.of(), a.values());
    }

    @Test
    void shouldRestoreAnEphemeralValueWhenTheOwnersThatReplacedItHaveGone()
    {
        a.livePeers.addAll(List.of(b.id, c.id));
        final UnsafeBuffer first = a.putEphemeral("leader", "a");
        for (final TestReplica other : List.of(b, c))
        {
            run(SECOND_US);
            a.receive(other.putEphemeral("leader", "other"));
        }
        b.livePeers.addAll(List.of(a.id, c.id));
        b.receive(first);
        assertEquals("other", a.get("leader"));

        a.livePeers.remove(c.id);
        run(SECOND_US);
        a.rewrites.forEach(b::receive);

        assertEquals("a", a.get("leader"));
        assertEquals("a", b.get("leader"));
    }

    @Test
    void shouldWithdrawAClientsValuesAfterCompactionAndAChangeOfId()
    {
        a.putEphemeral("own", "first");
        a.clientId++;
        a.putEphemeral("other", "second");
        a.purgeTombstones();
        a.id += 100;
        run(SECOND_US);

        a.writer.withdraw(0);
        run(SECOND_US);
        assertEquals(Map.of("other", "second"), a.values());
    }

    @Test
    void shouldKeepARestoredValueWhenThePreviousSessionEndsLater()
    {
        final UnsafeBuffer entry = a.putEphemeral("own", "up");
        run(SECOND_US);
        a.clientId++;
        a.write(entry);

        a.writer.withdraw(0);
        run(SECOND_US);
        assertEquals("up", a.get("own"));
        assertEquals(List.of(), a.rewrites);
    }

    @Test
    void shouldLetUnseenWritesWinAgainstAWithdrawalAndARestoredValue()
    {
        final UnsafeBuffer entry = a.putEphemeral("key", "a");
        run(SECOND_US);
        final UnsafeBuffer unseen = b.put("key", "b");
        a.writer.withdraw(a.clientId++);
        run(SECOND_US);
        assertNull(a.get("key"));
        a.write(entry);
        assertEquals("a", a.get("key"));

        a.receive(unseen);
        assertEquals("b", a.get("key"));
    }

    @Test
    void shouldNotRestoreAnEphemeralValueAfterARemoval()
    {
        a.livePeers.add(b.id);
        a.putEphemeral("leader", "a");
        run(SECOND_US);
        a.receive(b.putEphemeral("leader", "b"));
        a.receive(b.remove("leader"));
        a.receive(b.putEphemeral("leader", "b"));

        a.livePeers.clear();
        run(10 * SECOND_US);

        assertNull(a.get("leader"));
    }

    @Test
    void shouldCountReplacedEphemeralValuesAndRestoreAllOfThem()
    {
        a.livePeers.add(b.id);
        IntStream.range(0, 200).forEach(i -> a.putEphemeral("key-" + i, "a"));
        final long length = a.table.usedLength();
        run(SECOND_US);
        IntStream.range(0, 200).forEach(i -> a.receive(b.putEphemeral("key-" + i, "b")));
        assertEquals(2 * length, a.table.usedLength());

        a.livePeers.clear();
        run(SECOND_US);

        assertEquals(200, a.values().size());
        assertEquals(length, a.table.usedLength());
    }

    /** Finding 1 of the security review: an empty summary with a horizon of age 0 erased all tables. */
    @Test
    void shouldNotBelieveARecentHorizonOfASmallVector()
    {
        b.receive(a.put("key", "value"));
        run(SECOND_US);
        a.pull(b);
        run(SECOND_US);
        final Reconciliation session = new Reconciliation(a.table, writer -> false);
        session.begin(c.id);
        final UnsafeBuffer forged = new UnsafeBuffer(new byte[25]);
        assertTrue(session.remote().addPart(forged.capacity(), 0, forged, 0, forged.capacity()));

        assertTrue(session.beginSweep() && session.sweep());
        b.pull(a);

        assertEquals("value", a.get("key"));
        assertEquals("value", b.get("key"));
    }

    @Test
    void shouldCountTheKeysThatASessionDeletes()
    {
        IntStream.range(0, 5).forEach(i -> b.receive(a.put("key-" + i, "value")));
        a.remove("key-0");
        a.purgeTombstones();
        a.remove("key-1");
        a.put("key-2", "changed");

        assertEquals(2, b.pull(a).reconciliation.deletedCount());
    }

    @Test
    void shouldNameTheLimitOnWriters()
    {
        final TestReplica large = new TestReplica(4, 16 * 1024 * 1024);
        for (int i = 1; i <= VersionVector.MAX_WRITERS; i++)
        {
            final UnsafeBuffer entry = TestReplica.entry("key-" + i, "", 0, 0);
            EntryFlyweight.stamp(entry, 0, large.wallUs(), 100 + i, 1);
            large.receive(entry);
        }

        assertNull(large.put("key", "value"));
        assertTrue(large.errors.get(0).getMessage().contains(VersionVector.MAX_WRITERS + " node IDs"));
    }

    @Test
    void shouldCancelTheExpiryWithALaterWrite()
    {
        a.put("key", "first", SECOND_US);
        a.put("key", "second");
        run(2 * SECOND_US);

        assertEquals("second", a.get("key"));
    }

    @Test
    void shouldHideEphemeralEntriesWhileTheirOwnerIsAbsent()
    {
        b.livePeers.add(a.id);
        b.receive(a.putEphemeral("service", "address"));
        assertEquals("address", b.get("service"));

        b.livePeers.clear();
        run(SECOND_US);
        assertNull(b.get("service"));
        assertEquals(a.table.digest(), b.table.digest());

        b.livePeers.add(a.id);
        run(SECOND_US);
        assertEquals("address", b.get("service"));
    }

    @Test
    void shouldNotEvictEntriesWhileOtherMembersReachTheirOwner()
    {
        b.partitionedPeers.add(a.id);
        b.receive(a.putEphemeral("service", "address"));
        run(SECOND_US);
        run(DAY_US);
        assertTrue(b.table.usedLength() > 0);

        b.partitionedPeers.clear();
        run(SECOND_US);
        assertEquals(0, b.table.usedLength());
    }

    @Test
    void shouldRestoreEvictedEntriesIfTheirOwnerWasOnlyPartitioned()
    {
        c.livePeers.add(a.id);
        final UnsafeBuffer entry = a.putEphemeral("service", "address");
        b.receive(entry);
        c.receive(entry);
        run(SECOND_US);
        run(DAY_US);
        assertEquals(0, b.table.usedLength());

        b.livePeers.add(a.id);
        c.pull(b);
        a.pull(b);
        run(SECOND_US);
        assertEquals("address", c.get("service"));
        b.pull(a);
        c.pull(a);

        assertEquals("address", b.get("service"));
        assertEquals(b.table.digest(), c.table.digest());
    }

    @Test
    void shouldKeepEphemeralEntriesWhenTheOwnerChangesItsId()
    {
        run(0);
        a.id = 10;
        b.receive(a.putEphemeral("service", "address"));
        run(1);
        a.id = 11;
        b.livePeers.add(a.id);
        run(SECOND_US);
        b.pull(a);

        assertEquals("address", a.get("service"));
        assertEquals("address", b.get("service"));
    }

    @Test
    void shouldDropAWriterOnlyLongAfterItsLastValueWasRemoved()
    {
        b.receive(a.put("key", "value"));
        run(40 * DAY_US);
        b.remove("key");
        run(29 * DAY_US);
        assertTrue(b.table.covers(a.id, 1));

        run(2 * DAY_US);

        assertEquals(0, b.table.writerCount());
    }

    @Test
    void shouldNotResurrectKeysFromAReplicaThatIsOlderThanTheVector()
    {
        final UnsafeBuffer put = a.put("removed", "value");
        b.receive(put);
        b.put("kept", "value");
        run(SECOND_US);
        c.pull(b);
        run(SECOND_US);
        b.remove("removed");
        b.purgeTombstones();
        b.put("kept", "new");
        run(31 * DAY_US);
        c.restart(4);
        c.put("recent", "value");

        assertTrue(b.pull(c).isRefused);
        c.health.onReconciled(c.pull(b).reconciliation, b.id);
        b.pull(c);

        assertEquals(Map.of("kept", "new", "recent", "value"), b.values());
        assertEquals(b.values(), c.values());
        assertTrue(c.errors.get(0).getMessage().contains("1 keys"), c.errors::toString);
    }

    @Test
    void shouldReportEntriesThatPredateTheVector()
    {
        final UnsafeBuffer put = a.put("removed", "value");
        b.receive(put);
        run(SECOND_US);
        b.remove("removed");
        b.purgeTombstones();
        run(31 * DAY_US);

        b.health.onReconciled(b.pull(a).reconciliation, a.id);

        assertTrue(b.errors.get(0).getMessage().contains("have returned"), b.errors::toString);
    }

    @Test
    void shouldBoundTheVectorUnderUnlimitedWriterChurn()
    {
        for (int i = 0; i < VersionVector.MAX_WRITERS + 5_000; i++)
        {
            final UnsafeBuffer entry = TestReplica.entry("leader", "node-" + i, 0, 0);
            a.pass(1);
            EntryFlyweight.stamp(entry, 0, a.wallUs(), EntryFlyweight.mix(i + 1), 1);
            assertEquals(MergeResult.STORED, a.receive(entry));
        }
        b.pull(a);

        assertTrue(a.table.writerCount() <= VersionVector.MAX_WRITERS);
        assertEquals(a.table.digest(), b.table.digest());
    }
}
