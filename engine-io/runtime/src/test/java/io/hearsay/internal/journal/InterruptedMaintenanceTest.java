package io.hearsay.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that interrupting the maintenance thread, which would normally close its file channels, neither loses records
 * nor prevents the final disk sync.
 */
@Timeout(60)
class InterruptedMaintenanceTest
{
    @TempDir
    Path parent;

    private JournalFixture fixture;

    @BeforeEach
    void start()
    {
        fixture = new JournalFixture(parent.resolve("journal"));
        fixture.open();
        fixture.append(5, 1, 1, 100);
    }

    @AfterEach
    void stop()
    {
        Thread.interrupted();
        fixture.close();
    }

    @Test
    void shouldContinueAfterInterrupt() throws Exception
    {
        Thread.currentThread().interrupt();
        fixture.journal.maintenance().doWork();
        assertTrue(Thread.interrupted());
        assertEquals(0, fixture.journal.damageCount());
        fixture.append(5, 2, 1, 100);
        assertTrue(fixture.journal.position() < JournalFixture.SEGMENT_LENGTH);
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldSyncOnCloseDespiteInterrupt()
    {
        for (int sequence = 2; sequence <= 200; sequence++)
        {
            fixture.append(5, sequence, 1, 8_000);
        }
        Thread.currentThread().interrupt();
        fixture.journal.close();
        assertTrue(Thread.interrupted());
        assertEquals(List.of(), fixture.errors);
        assertEquals(fixture.journal.position(), fixture.journal.syncedPosition());
        assertEquals(List.of("0000000000000000.index"), fixture.names(".index"));
    }
}
