package io.hearsay.system.faults;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.hearsay.system.check.Interval;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Shows that each rule detects a violation. Times are in seconds. */
class RoleHistoryTest
{
    private final List<Interval> evenSplits = new ArrayList<>();
    private final RoleHistory history = new RoleHistory(evenSplits);
    private final Map<String, Integer> summary = new HashMap<>();

    @BeforeEach
    void electFirstHolder()
    {
        add("a", 0, EventLog.Type.MAJORITY_LISTED);
        add("b", 0, EventLog.Type.MAJORITY_LISTED);
        hold("a", 5, 10, 20);
        add("a", 15, EventLog.Type.ROLE_STATE, 0, 5, true);
        add("b", 15, EventLog.Type.ROLE_STATE, 0, 5, false);
    }

    @Test
    void shouldAcceptHandover()
    {
        hold("b", 6, 21, 30);

        assertEquals(List.of(), history.check(summary));
        assertEquals(1, summary.get("role changes checked"));
    }

    @Test
    void shouldAcceptSampleThatIsRecordedAfterPause()
    {
        add("b", 15, EventLog.Type.ROLE_HELD, 4, ns(5));

        assertEquals(List.of(), history.check(summary));
    }

    @Test
    void shouldDetectTwoHolders()
    {
        hold("b", 6, 19, 30);

        assertViolation("at the same time");
    }

    @Test
    void shouldDetectLowerTerm()
    {
        hold("b", 4, 21, 30);

        assertViolation("do not grow");
    }

    @Test
    void shouldDetectRepeatedTerm()
    {
        hold("b", 5, 21, 30);

        assertViolation("do not grow");
    }

    @Test
    void shouldDetectVacantRoleAtCheckpoint()
    {
        hold("b", 6, 21, 30);
        add("a", 40, EventLog.Type.ROLE_STATE, 1, 0, false);
        add("b", 40, EventLog.Type.ROLE_STATE, 1, 0, false);

        assertViolation("do not agree");
    }

    @Test
    void shouldDetectOutdatedTermAtCheckpoint()
    {
        hold("b", 6, 21, 30);
        add("a", 25, EventLog.Type.ROLE_STATE, 1, 5, false);
        add("b", 25, EventLog.Type.ROLE_STATE, 1, 6, true);

        assertViolation("do not agree");
    }

    @Test
    void shouldFailWithoutChange()
    {
        assertViolation("No role change");
    }

    @Test
    void shouldAcceptTwoHoldersOnlyInEvenSplit()
    {
        evenSplits.add(new Interval(ns(12), ns(20)));
        hold("b", 6, 19, 50);
        hold("a", 7, 40, 60);

        assertViolation("the term 7 of a");
    }

    @Test
    void shouldAcceptHolderOfSeparateClusterOnlyUntilItJoins()
    {
        hold("c", 6, 12, 50);
        add("c", 20, EventLog.Type.MAJORITY_LISTED);
        hold("b", 7, 40, 60);

        assertViolation("the term 7 of b");
    }

    private void assertViolation(final String text)
    {
        final List<String> violations = history.check(summary);
        assertTrue(violations.size() == 1 && violations.getFirst().contains(text), violations::toString);
    }

    private void hold(final String process, final long term, final int from, final int until)
    {
        add(process, from, EventLog.Type.ROLE_HELD, term, ns(from) - 1);
        add(process, until, EventLog.Type.ROLE_HELD, term, ns(until) - 1);
    }

    private void add(final String process, final int time, final EventLog.Type type, final Object... fields)
    {
        history.add(process, new EventLog.Event(ns(time), type, Stream.of(fields).map(Object::toString).toList()));
    }

    private static long ns(final int seconds)
    {
        return TimeUnit.SECONDS.toNanos(seconds);
    }
}
