package io.hearsay.internal.core.counters;

import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Printable;
import io.hearsay.internal.core.spi.Warning;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConditionsTest
{
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Warning.Code LAGGING = Warning.Code.MEMBER_LAGGING;

    private final List<String> log = new ArrayList<>();
    private final UnsafeBuffer memory = new UnsafeBuffer(ByteBuffer.allocateDirect(ConditionTable.LENGTH));
    private final ConditionTable reader = new ConditionTable(memory);
    private long nowNs;
    private final Conditions conditions =
        new Conditions(new Log(), () -> nowNs, () -> nowNs / 1_000_000, new ConditionTable(memory)::write);

    private final class Log implements EventLog
    {
        @Override
        public void onError(final Throwable error)
        {
            log.add(error.getMessage());
        }

        @Override
        public void onEvent(final String message)
        {
            log.add(message);
        }
    }

    private static Warning lagging(final long memberId)
    {
        return new Warning(LAGGING, memberId, "Member " + memberId + " lags. Check it.");
    }

    private void run(final int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            nowNs += SECOND_NS;
            conditions.onTimer();
        }
    }

    @Test
    void shouldLogTheStartAndTheEndOfEveryEpisodeOnce()
    {
        for (int episode = 0; episode < 20; episode++)
        {
            log.clear();
            conditions.raise(lagging(1));
            run(3);
            conditions.raise(lagging(1));
            conditions.clear(LAGGING, 1);
            conditions.clear(LAGGING, 1);
            run(60);

            assertEquals(List.of("Member 1 lags. Check it.", "Ended after 3 s: Member 1 lags. [MEMBER_LAGGING]"), log);
        }
    }

    @Test
    void shouldNotFloodTheLogWithAConditionThatFlapsAndAccountForEveryEpisode()
    {
        for (int i = 0; i < 60_000; i++)
        {
            conditions.raise(lagging(1));
            assertEquals(1, conditions.rows().size());
            conditions.clear(LAGGING, 1);
            assertEquals(List.of(), conditions.rows());
            nowNs += SECOND_NS / 100;
        }
        run(60);

        assertTrue(log.size() <= 3 * (Episodes.BURST + 11), () -> log.size() + " records in 11 minutes");
        final long omitted = log.stream().filter(line -> line.startsWith("Started and ended"))
            .mapToLong(line -> Long.parseLong(line.split(" ")[3])).sum();
        assertEquals(60_000, omitted + log.stream().filter(line -> line.startsWith("Member")).count());
    }

    @Test
    void shouldLogAnEpisodeThatLastsAfterItsConditionHasFlapped()
    {
        for (int i = 0; i < Episodes.BURST; i++)
        {
            conditions.raise(lagging(1));
            conditions.clear(LAGGING);
        }
        log.clear();
        conditions.raise(lagging(1));
        assertEquals(List.of(), log);

        run(60);
        conditions.clear(LAGGING);

        assertEquals(List.of("Member 1 lags. Check it.", "Ended after 60 s: Member 1 lags. [MEMBER_LAGGING]"), log);
    }

    @Test
    void shouldNotFloodTheLogWithEverNewSubjects()
    {
        for (int subject = 1; subject <= 60_000; subject++)
        {
            conditions.raise(lagging(subject));
            conditions.clear(LAGGING, subject);
            conditions.onError(new Warning(Warning.Code.REJECTED_PACKET, "From " + subject).about(subject));
            conditions.onError(new IllegalStateException("Number " + subject));
            nowNs += SECOND_NS / 1_000;
            conditions.onTimer();
        }

        assertTrue(log.size() <= 6 * Conditions.MAX_ROWS_PER_CODE, () -> log.size() + " records in a minute");
        assertTrue(conditions.rows().size() <= 2 * (Conditions.MAX_ROWS_PER_CODE + 1));
    }

    @Test
    void shouldShowFurtherSubjectsInOneRowUntilTheLastOneEnds()
    {
        LongStream.rangeClosed(1, 100).forEach(id -> conditions.raise(lagging(id)));
        assertEquals(Conditions.MAX_ROWS_PER_CODE + 1, conditions.rows().size());
        assertTrue(conditions.rows().toString().contains("83 further"), conditions.rows()::toString);
        assertTrue(conditions.isRaised(LAGGING, 50));

        conditions.retain(LAGGING, id -> id == 50);
        run(600);
        assertEquals(List.of(50L), conditions.rows().stream().map(Condition::memberId).toList());

        conditions.clear(LAGGING, 50);
        assertEquals(List.of(), conditions.rows());
    }

    @Test
    void shouldExpireAnEventAndCountItsRepetitions()
    {
        assertFalse(conditions.tryRepeat(Warning.Code.REJECTED_PACKET, 0));
        conditions.onError(new Warning(Warning.Code.REJECTED_PACKET, "Rejected."));
        run(59);
        assertTrue(conditions.tryRepeat(Warning.Code.REJECTED_PACKET, 0));
        run(59);
        assertEquals(1, conditions.rows().size());
        run(1);

        assertEquals(List.of(), conditions.rows());
        assertEquals(List.of("Rejected.", "Ended after 2 occurrences: Rejected. [REJECTED_PACKET]"), log);
    }

    @Test
    void shouldLogEveryReportOfALoss()
    {
        IntStream.range(0, 20).forEach(i -> conditions.onError(new Warning(Warning.Code.SYNC_INCOMPLETE, "Lost.")));

        assertEquals(20, log.size());
        assertEquals(List.of(), conditions.rows());
    }

    @Test
    void shouldKeepTheTextOfExceptionsOutOfTheRows()
    {
        conditions.onError(new IllegalStateException("password=secret"));
        conditions.raise(new Warning(Warning.Code.DISCOVERY_FAILED, "Lookup failed.").withDetail("token=secret"));

        assertEquals(2, conditions.rows().size());
        assertFalse(conditions.rows().toString().contains("secret"));
        assertEquals(List.of("password=secret", "Lookup failed. token=secret"), log);
    }

    @Test
    void shouldPublishTheRowsWithTheProblemsFirst()
    {
        conditions.raise(new Warning(LAGGING, 7, 9, "Member ü\nlags."));
        run(2);
        conditions.raise(new Warning(Warning.Code.DISK_HUNG, "Hung."));

        assertEquals(
            List.of(
                new Condition("DISK_HUNG", true, 0, 0, 2_000, "Hung."),
                new Condition("MEMBER_LAGGING", false, 7, 9, 0, "Member ü\\nlags.")),
            reader.read());
        assertEquals(conditions.rows(), reader.read());
        assertSame(reader.read(), reader.read());
    }

    @Test
    void shouldKeepTheProblemsIfTheSharedTableIsFull()
    {
        for (final Warning.Code code : Warning.Code.values())
        {
            conditions.onError(new Warning(code, "x".repeat(5_000)));
        }

        final List<Condition> shared = reader.read();
        assertEquals(conditions.rows().subList(0, shared.size()), shared);
        assertFalse(shared.get(shared.size() - 1).isProblem());
    }

    @Test
    void shouldReadACorruptTableWithoutFailing()
    {
        final SplittableRandom random = new SplittableRandom(1);
        LongStream.rangeClosed(1, 5).forEach(id -> conditions.raise(lagging(id)));
        for (int i = 0; i < 10_000; i++)
        {
            memory.putByte(random.nextInt(2) * (ConditionTable.LENGTH / 2) + random.nextInt(400), (byte)i);
            new ConditionTable(memory).read().forEach(row -> assertEquals(Printable.of(row.text()), row.text()));
        }
        assertEquals(List.of(), new ConditionTable(new UnsafeBuffer()).read());
    }
}
