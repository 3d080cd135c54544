package io.hearsay.perf.scale;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;

import io.hearsay.perf.rig.Results;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the sender, transport and engine memory measurements. The agent's memory growth is tested in engine-core.
 */
@Tag("long")
class MemoryRigTest
{
    @Test
    void shouldMeasureEachPart() throws IOException
    {
        final Results results = new Results();
        SenderMemory.addTo(results);
        TransportMemory.addTo(results);
        EngineMemory.addTo(results);

        final String table = results.toString();
        for (final String label : List.of("sender, AES-256-OCB", "address in the transport", "heap", "LogMemory"))
        {
            assertTrue(
                table.lines().anyMatch((line) -> line.matches("\\| " + label + " +\\| [1-9].*")), label + table);
        }
    }
}
