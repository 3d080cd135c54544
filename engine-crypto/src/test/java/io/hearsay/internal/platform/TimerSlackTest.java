package io.hearsay.internal.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@EnabledOnOs(OS.LINUX)
class TimerSlackTest
{
    private static final Path SELF = Path.of("/proc/thread-self");

    @Test
    void shouldAffectOnlyCallingThread() throws IOException
    {
        assumeTrue(Files.exists(SELF) && Files.exists(slack()), "Linux only");
        final String before = Files.readString(slack());

        final String inThread = CompletableFuture.supplyAsync(() ->
        {
            TimerSlack.minimize();
            return read();
        }, (task) -> new Thread(task).start()).join();

        assertEquals("1", inThread.strip());
        assertEquals(before, Files.readString(slack()));
    }

    private static Path slack() throws IOException
    {
        return TimerSlack.file(Files.readSymbolicLink(SELF).getFileName());
    }

    private static String read()
    {
        try
        {
            return Files.readString(slack());
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }
}
