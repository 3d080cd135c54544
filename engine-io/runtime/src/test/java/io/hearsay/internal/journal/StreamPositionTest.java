package io.hearsay.internal.journal;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Checks the position at which each stream resumes, especially inside a fragmented message. */
class StreamPositionTest
{
    @TempDir
    Path directory;

    private JournalFixture fixture;

    @BeforeEach
    void open()
    {
        fixture = new JournalFixture(directory);
        fixture.open();
    }

    @AfterEach
    void close()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRestoreIncompleteMessageUntilItsLastFragment(final boolean isIndexed)
    {
        fixture.append(2, 1, 4, 1);
        fixture.appendFragment(2, 5, 0, 0, 3);
        fixture.append(2, 6, 1, 1);
        fixture.appendFragment(2, 7, 2, 1, 3);
        fixture.fill(3, 1, isIndexed ? 200 : 1);
        assertEquals(5, incompleteAfterRestart());
        assertEquals(7, fixture.restored(2).delivered());

        fixture.appendFragment(2, 8, 3, 2, 3);
        assertEquals(0, incompleteAfterRestart());
    }

    @Test
    void shouldReplaceIncompleteMessageAtNextFirstFragment()
    {
        fixture.appendFragment(2, 1, 0, 0, 3);
        fixture.appendFragment(2, 2, 0, 0, 3);

        assertEquals(2, incompleteAfterRestart());
    }

    @Test
    void shouldCloseIncompleteMessageOnlyAtFinalLossOrSkippedRange()
    {
        fixture.appendFragment(2, 1, 0, 0, 3);
        fixture.journal.appendLost(2, 2, 2, false, fixture.nowMs);
        assertEquals(1, incompleteAfterRestart());
        fixture.journal.appendLost(2, 2, 2, true, fixture.nowMs);
        assertEquals(0, incompleteAfterRestart());

        fixture.appendFragment(2, 3, 0, 0, 3);
        fixture.journal.appendSkipped(2, 4, fixture.nowMs);
        assertEquals(0, incompleteAfterRestart());
        assertEquals("2:3-4", fixture.restored());
    }

    @Test
    void shouldAbandonMessageThatItsStreamDoesNotContinue()
    {
        fixture.appendFragment(2, 1, 0, 0, 3);
        fixture.append(2, StreamState.MAX_FRAGMENT_DISTANCE, 1, 1);
        assertEquals(1, incompleteAfterRestart());

        fixture.append(2, StreamState.MAX_FRAGMENT_DISTANCE + 1, 1, 1);
        assertEquals(0, incompleteAfterRestart());
    }

    @Test
    void shouldNotOpenMessageThatBeganBeforeTheStartPosition()
    {
        fixture.journal.appendStart(2, 5, fixture.nowMs);
        fixture.appendFragment(2, 6, 1, 1, 3);

        assertEquals(0, incompleteAfterRestart());
        assertEquals("2:6-6", fixture.restored());
    }

    @Test
    void shouldDiscardProvisionalStartIfStreamBeginsEarlier()
    {
        fixture.journal.appendStart(2, 50, fixture.nowMs);
        fixture.append(2, 1, 3, 1);
        fixture.reopen();

        assertEquals("2:1-3", fixture.restored());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRestoreTimeOfFirstMessageAfterTheMemberRecord(final boolean isIndexed)
    {
        fixture.append(2, 1, 1, 1);
        final long beganMs = fixture.nowMs += 1_000;
        fixture.append(2, 2, 1, 1);
        fixture.nowMs += 1_000;
        fixture.append(2, 3, 1, 1);
        fixture.append(4, 3, 1, 1);
        fixture.fill(3, 1, isIndexed ? 200 : 1);
        fixture.reopen();

        assertEquals(beganMs, fixture.restored(2).beganMs());
        assertEquals(Long.MAX_VALUE, fixture.restored(4).beganMs());
    }

    private long incompleteAfterRestart()
    {
        fixture.reopen();
        return fixture.restored(2).incompleteFrom();
    }
}
