package io.hearsay.perf.defaults;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.RigOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("long")
@Timeout(240)
class DefaultsRigTest
{
    @ParameterizedTest
    @ValueSource(strings = {"hearsay", "nio"})
    void shouldMeasureThreeProcesses(final String system) throws IOException
    {
        final Results results = new Results();

        new DefaultsRig().run(
            new RigOptions(Map.of("systems", system, "rounds", "1", "seconds", "1", "warmup", "1")::get),
            results,
            new PrintStream(OutputStream.nullOutputStream()));

        final String load = results.rows().get(1).toString();
        assertTrue(load.matches(".*request p50 µs=[1-9].*put p50 µs=[1-9].*"), load);
        assertEquals(system.equals("nio"), load.contains("messages/s=NaN"), load);
    }
}
