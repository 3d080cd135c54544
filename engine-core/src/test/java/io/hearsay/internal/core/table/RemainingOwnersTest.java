package io.hearsay.internal.core.table;

import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.table.TestReplica.SECOND_US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** Tests a key whose remaining owner does not get to write its value again. */
class RemainingOwnersTest
{
    private static final int LENGTH = 256 * 1024;
    private static final String KEY = "key";

    private final TestReplica first = new TestReplica(1, LENGTH);
    private final TestReplica latest = new TestReplica(2, LENGTH);
    private final TestReplica observer = new TestReplica(3, LENGTH);
    private final TestReplica other = new TestReplica(4, LENGTH);
    private final List<TestReplica> replicas = List.of(first, latest, observer, other);

    @BeforeEach
    void shareTheKey()
    {
        replicas.forEach(replica -> replica.livePeers.addAll(List.of(first.id, latest.id)));
        observer.receive(first.putEphemeral(KEY, "first"));
        run(SECOND_US);
        final UnsafeBuffer write = latest.putEphemeral(KEY, "latest");
        first.receive(write);
        observer.receive(write);
        announce(first);
    }

    @Test
    void shouldShowTheRemainingValueForALimitedTime()
    {
        observer.receive(withdraw(latest));
        run(SECOND_US);
        run(RemainingOwners.MAX_HOLD_US - SECOND_US);
        assertEquals("first", observer.get(KEY));

        run(SECOND_US);
        assertNull(observer.get(KEY));
    }

    @Test
    void shouldShowTheValueOfAFailedOwnerForALimitedTimeAfterEachFailure()
    {
        for (int i = 0; i < 2; i++)
        {
            observer.livePeers.remove(latest.id);
            run(SECOND_US);
            assertEquals("latest", observer.get(KEY));
            run(RemainingOwners.MAX_HOLD_US);
            assertNull(observer.get(KEY));

            observer.livePeers.add(latest.id);
            run(SECOND_US);
        }
    }

    @Test
    void shouldReplicateTheWithdrawalInsteadOfTheRemainingValue()
    {
        observer.receive(withdraw(latest));
        other.pull(observer);
        assertNull(other.get(KEY));

        observer.pull(other);
        assertEquals("first", observer.get(KEY));

        observer.restart(5);
        assertNull(observer.get(KEY));
        assertEquals(other.table.digest(), observer.table.digest());
    }

    @Test
    void shouldNotShowAValueWhoseWithdrawalWasMissed()
    {
        withdraw(first);
        observer.table.onGap(first.id);

        observer.receive(withdraw(latest));
        assertNull(observer.get(KEY));
    }

    @Test
    void shouldKeepAClaimIfASessionOvertakesTheBroadcastsOfItsWriter()
    {
        first.put("other", "in flight");
        observer.pull(first);

        observer.receive(withdraw(latest));
        assertEquals("first", observer.get(KEY));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFreeTheClaimsOfAnOwnerThatHasGone(final boolean hasEnded)
    {
        final long storedLength = observer.table.store().valueLength();
        run(SECOND_US);
        observer.livePeers.remove(first.id);
        run(3_500 * SECOND_US);
        assertNotEquals(storedLength, observer.table.usedLength());

        if (hasEnded)
        {
            observer.endedPeers.add(first.id);
        }
        run(hasEnded ? SECOND_US : 100 * SECOND_US);
        assertEquals(storedLength, observer.table.usedLength());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAClaimThatOvertakesTheWritesBeforeIt(final boolean overtakesRemoval)
    {
        run(SECOND_US);
        final UnsafeBuffer removal = other.remove(KEY);
        List.of(first, latest).forEach(owner -> owner.receive(removal));
        if (!overtakesRemoval)
        {
            observer.receive(removal);
        }
        run(SECOND_US);
        latest.receive(first.putEphemeral(KEY, "first again"));
        final UnsafeBuffer write = latest.putEphemeral(KEY, "latest again");
        first.receive(write);
        announce(first);
        if (overtakesRemoval)
        {
            observer.receive(removal);
        }
        observer.receive(write);
        run(DisplacedEntries.PAUSE_US);

        observer.receive(withdraw(latest));
        assertEquals("first again", observer.get(KEY));
    }

    @Test
    void shouldNotMistakeAWriteFromASlowClockForATakeover()
    {
        first.skewUs = -60 * SECOND_US;
        run(SECOND_US);
        latest.receive(first.putEphemeral(KEY, "again"));
        run(SECOND_US);
        assertEquals("again", latest.get(KEY));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldEndOwnershipWithAWriteThatArrivesLate(final boolean isRemoval, final boolean hasTakenOver)
    {
        run(SECOND_US);
        final UnsafeBuffer late = isRemoval ? other.remove(KEY) : other.put(KEY, "plain");
        run(SECOND_US);
        first.receive(latest.putEphemeral(KEY, "again"));
        if (hasTakenOver)
        {
            first.receive(withdraw(latest));
            run(SECOND_US);
            assertEquals("first", first.get(KEY));
        }

        first.receive(late);
        first.receive(withdraw(latest));
        run(SECOND_US);
        assertNull(first.get(KEY));
    }

    @Test
    void shouldKeepOwnershipDespiteAnEarlierRemovalThatArrivesLate()
    {
        other.skewUs = -60 * SECOND_US;
        run(SECOND_US);
        first.receive(other.remove(KEY));
        first.receive(withdraw(latest));
        run(SECOND_US);
        first.receive(other.remove(KEY));
        run(SECOND_US);
        assertEquals("first", first.get(KEY));
    }

    @Test
    void shouldNotDateABusyKeyInTheFuture()
    {
        for (int i = 0; i < 100; i++)
        {
            final UnsafeBuffer write = latest.putEphemeral(KEY, "value " + i);
            assertEquals(latest.wallUs(), EntryFlyweight.version(write, 0));
            observer.receive(write);
            assertEquals("value " + i, observer.get(KEY));
        }
    }

    @Test
    void shouldNotRelyOnAValueWhoseRetractionHasOvertakenItsRemoval()
    {
        observer.receive(first.putEphemeral("late", "first"));
        run(SECOND_US);
        final UnsafeBuffer removal = other.remove("late");
        first.receive(removal);
        announce(first);
        run(SECOND_US);
        observer.receive(latest.putEphemeral("late", "latest"));
        observer.receive(removal);
        run(RemainingOwners.MAX_HOLD_US);

        observer.livePeers.remove(latest.id);
        run(SECOND_US);
        assertNull(observer.get("late"));
    }

    private void announce(final TestReplica owner)
    {
        final ClaimAnnouncer announcer = new ClaimAnnouncer(owner.table, () -> owner.id, () -> 0,
            (buffer, offset, length) -> observer.receive(new UnsafeBuffer(buffer, offset, length)));
        while (announcer.hasWork())
        {
            owner.cycle(() ->
            {
                announcer.announce();
                return null;
            });
        }
    }

    private static UnsafeBuffer withdraw(final TestReplica owner)
    {
        return owner.write(TestReplica.entry(KEY, "", EntryFlyweight.REMOVED | EntryFlyweight.WITHDRAWN, 0));
    }

    private void run(final long durationUs)
    {
        replicas.forEach(replica -> replica.run(durationUs));
    }
}
