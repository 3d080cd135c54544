package io.hearsay.internal.shm;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DoorbellLinkTest
{
    @TempDir
    Path directory;

    @Test
    void shouldConnectToADoorbellThatOpenedAfterTheEngineFile()
    {
        final AtomicInteger wakeUps = new AtomicInteger();
        try (DoorbellLink link = new DoorbellLink(directory, 7, new Signal(Host.REAL));
            Doorbell doorbell = new Doorbell(directory, wakeUps::incrementAndGet))
        {
            assertFalse(link.listen());

            link.onAttached();
            link.wakeEngine();

            assertTrue(link.listen());
            assertTrue(doorbell.isConnected(7));
            assertEquals(1, wakeUps.get());
        }
    }
}
