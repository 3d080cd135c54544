package io.hearsay.system.faults;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.NotConfirmedException;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.system.check.Interval;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Shows that each rule detects a violation. */
class FileHistoryTest
{
    private final FileHistory history = new FileHistory(List.of(new Interval(100, 200)));
    private final Map<String, Integer> summary = new HashMap<>();

    @BeforeEach
    void putTwoVersions()
    {
        add("a", 10, EventLog.Type.FILE_PUT, "first", "f");
        add("a", 11, EventLog.Type.FILE_SEEN, "f", "v1", "first", "disk-a");
        add("a", 12, EventLog.Type.FILE_CONFIRMED, "first");
        checkpoint("a", 13, "v1", "first");
        add("a", 20, EventLog.Type.FILE_PUT, "second", "f");
        add("a", 21, EventLog.Type.FILE_SEEN, "f", "v2", "second", "disk-a");
    }

    @Test
    void shouldAcceptLossOfUnconfirmedPut()
    {
        checkpoint("b", 30, "v1", "first");

        assertEquals(List.of(), history.check(summary));
        assertEquals(2, summary.get("file versions checked"));
    }

    @Test
    void shouldDetectLossOfConfirmedPut()
    {
        add("a", 22, EventLog.Type.FILE_CONFIRMED, "second");
        checkpoint("b", 30, "v1", "first");

        assertViolation("has lost the confirmed put second");
    }

    @Test
    void shouldDetectMissingFile()
    {
        add("b", 30, EventLog.Type.FILE_CHECKPOINT, "30");

        assertViolation("has lost the confirmed put first");
    }

    @Test
    void shouldDetectDifferentVersionsAtCheckpoint()
    {
        checkpoint("a", 30, "v2", "second");
        checkpoint("b", 30, "v1", "first");

        assertViolation("different files");
    }

    @Test
    void shouldDetectIncompleteContents()
    {
        final String contents = Payloads.nameOf(Payloads.create("second", 100).substring(0, 99));
        add("b", 30, EventLog.Type.FILE_SEEN, "f", "v2", contents, "disk-b");

        assertViolation("not those of a put");
    }

    @Test
    void shouldDetectContentsOfAnotherFile()
    {
        add("b", 30, EventLog.Type.FILE_SEEN, "g", "v3", "second", "disk-b");

        assertViolation("not those of a put");
    }

    @Test
    void shouldDetectContentsOfAnotherVersion()
    {
        add("b", 30, EventLog.Type.FILE_SEEN, "f", "v2", "first", "disk-b");

        assertViolation("differ between nodes");
    }

    @Test
    void shouldDetectLowerVersionAfterRestart()
    {
        add("successor", 30, EventLog.Type.FILE_SEEN, "f", "v1", "first", "disk-a");

        assertViolation("had the higher version");
    }

    @Test
    void shouldAcceptUnavailableFileOnlyDuringFaults()
    {
        final Warning warning = new Warning(Warning.Code.FILE_UNAVAILABLE, "unavailable");
        assertTrue(history.tryAddError("a", 150, warning));
        assertTrue(history.tryAddError("b", 250, warning));

        assertViolation("b has an error without a fault");
    }

    @Test
    void shouldAcceptFailedPutOnlyDuringFaults()
    {
        final NotConfirmedException failure = new NotConfirmedException("not confirmed");
        assertFalse(history.tryAddError("a", 150, failure));
        add("a", 150, EventLog.Type.FILE_FAILED, "second", EventLog.serialize(failure));
        add("b", 250, EventLog.Type.FILE_FAILED, "third", EventLog.serialize(failure));

        assertTrue(history.tryAddError("a", 150, failure));
        assertViolation("b has an error without a fault");
    }

    @Test
    void shouldFailWithoutVersions()
    {
        assertEquals(1, new FileHistory(List.of()).check(summary).size());
    }

    private void assertViolation(final String text)
    {
        final List<String> violations = history.check(summary);
        assertFalse(violations.isEmpty());
        assertTrue(violations.stream().allMatch(violation -> violation.contains(text)), violations::toString);
    }

    private void checkpoint(final String process, final long timeNs, final String version, final String put)
    {
        final String id = Long.toString(timeNs);
        add(process, timeNs, EventLog.Type.FILE_CHECKPOINT, id);
        add(process, timeNs, EventLog.Type.FILE_STATE, "f", version, put, id);
    }

    private void add(final String process, final long timeNs, final EventLog.Type type, final String... fields)
    {
        history.add(process, new EventLog.Event(timeNs, type, List.of(fields)));
    }
}
