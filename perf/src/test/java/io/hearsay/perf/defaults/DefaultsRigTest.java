package io.hearsay.perf.defaults;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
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
            new RigOptions(Map.of("systems", system, "rounds", "1", "settle", "1", "warmup", "1", "slices", "1")::get),
            results,
            new PrintStream(OutputStream.nullOutputStream()));

        final Row slice = results.rows().get(2);
        assertTrue(results.rows().get(0).metric("start ms") > 0);
        for (final String metric : List.of(DefaultsRig.REQUEST, DefaultsRig.PUT, DefaultsRig.ECHO, DefaultsRig.FLOOD))
        {
            assertTrue(slice.metric(metric) > 0, slice.toString());
        }
        assertTrue(system.equals("nio") || slice.metric("lost %") == 0, slice.toString());
        assertEquals(system.equals("hearsay"), results.rows().get(3).metric("datagrams") >= 2);
    }
}
