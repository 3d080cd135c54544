package io.hearsay.perf.scale;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.RigOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("long")
class ScaleRigTest
{
    @Test
    void shouldMeasureThroughputAndMembership()
    {
        final Results results = new Results();

        new ScaleRig().run(
            new RigOptions(Map.of("nodes", "8", "zones", "1,2", "loss", "0", "megabytes", "1")::get),
            results,
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));

        assertEquals(2 * 3, results.rows().size());
    }
}
