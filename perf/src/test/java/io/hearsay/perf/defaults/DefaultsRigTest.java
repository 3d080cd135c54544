package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("long")
@Timeout(240)
class DefaultsRigTest
{
    private static final String FLOODS =
        "flood,json,1k,threads,virtual-threads,topics,open-requests,open-receipts,unsubscribed,64k,1m,16m";

    @ParameterizedTest
    @ValueSource(strings = {"hearsay", "jgroups"})
    void shouldMeasureEveryWorkloadInThreeProcesses(final String system) throws IOException
    {
        final Results results = run(system, FLOODS + ",request-1m,receipt,request,put,echo,one-way,idle");

        for (final Workload workload : Workload.values())
        {
            assertTrue(value(results, workload.toString(), Figure.CPU, system) > 0, results.toString());
            assertTrue(value(results, workload.toString(), Figure.ALLOCATION, system) > 0, results.toString());
            if (workload.isFlood())
            {
                assertEquals(0, value(results, workload.toString(), Figure.LOST, system), results.toString());
            }
            else
            {
                final double p50 = value(results, workload.toString(), Figure.P50, system);
                assertTrue(p50 > 0 && value(results, workload.toString(), Figure.P99, system) >= p50);
            }
        }
        assertTrue(value(results, "idle", Figure.IDLE_CPU, system) >= 0, results.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"hearsay", "nio"})
    void shouldMeasureTheStartAndCountTheWorkOfARequest(final String system) throws IOException
    {
        final Results results = run(system, "start,counts");

        for (final Figure figure : List.of(Figure.START, Figure.P50, Figure.P99, Figure.RATE))
        {
            assertTrue(value(results, "start", figure, system) > 0, results.toString());
        }
        final Row request =
            results.rows().stream().filter(row -> "request".equals(row.parameter("per"))).findFirst().orElseThrow();
        assertEquals(system.equals("hearsay"), request.metric("datagrams") >= 2);
    }

    private static Results run(final String system, final String workloads) throws IOException
    {
        final Results results = new Results();
        final Map<String, String> options =
            Map.of("systems", system, "workloads", workloads, "rounds", "1", "warmup", "0", "slices", "1");
        new DefaultsRig().run(new RigOptions(options::get), results, new PrintStream(OutputStream.nullOutputStream()));
        return results;
    }

    private static double value(final Results results, final String workload, final Figure figure, final String system)
    {
        return results.rows().stream().filter(row -> workload.equals(row.parameter("workload")))
            .filter(row -> figure.toString().equals(row.parameter("figure"))).findFirst().orElseThrow().metric(system);
    }
}
