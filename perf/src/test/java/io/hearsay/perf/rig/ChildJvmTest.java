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
    void shouldAnswerFailAndGoOnAndEnd() throws IOException
    {
        final ChildJvm child = ChildJvm.start(List.of("-Dflag=up"), EchoChild.class);
        try (child)
        {
            child.ask("one two");
            assertEquals("one two up", child.answer());
            child.ask("fail");
            final IOException failure = assertThrows(IOException.class, child::answer);
            assertTrue(failure.getMessage().contains("Injected failure"), failure.getMessage());
            child.ask("three");
            assertEquals("three up", child.answer());
        }
        assertFalse(child.isAlive());
        child.close();
    }

    @Test
    void shouldRefuseAChildThatDoesNotComeUp()
    {
        assertThrows(IOException.class, () -> ChildJvm.start(List.of(), EchoChild.class, "exit"));
    }
}
