package io.hearsay.perf.rig;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ChildJvmTest
{
    @Test
    void shouldKeepRespondingAfterFailureAndExitOnClose() throws IOException
    {
        final ChildJvm child = ChildJvm.start(List.of("-Dflag=up"), EchoChild.class);
        try (child)
        {
            child.send("one two");
            assertEquals("one two up", child.response());
            child.send("fail");
            final IOException failure = assertThrows(IOException.class, child::response);
            assertTrue(failure.getMessage().contains("Injected failure"), failure.getMessage());
            child.send("three");
            assertEquals("three up", child.response());
        }
        assertFalse(child.isAlive());
        child.close();
    }

    @Test
    void shouldFailIfChildExitsDuringStartup()
    {
        assertThrows(IOException.class, () -> ChildJvm.start(List.of(), EchoChild.class, "exit"));
    }
}
