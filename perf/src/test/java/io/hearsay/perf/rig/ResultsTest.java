package io.hearsay.perf.rig;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.jr.ob.JSON;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsTest
{
    private final Results results = new Results();

    private void add(final String placement, final double throughput, final double datagrams)
    {
        results.add(
            new Row().of("placement", placement).metric("M/s", throughput).metric("datagrams", datagrams));
    }

    @Test
    void shouldPutRepetitionsIntoOneLineOfATable()
    {
        add("app|engines", 5.534, 2);
        add("all", 1, Double.NaN);
        add("app|engines", 3.57, 2);
        add("app|engines", 7.051, 2);
        results.add(new Row().of("bytes for each", "peer").metric("typical", 66_406.4));

        assertEquals(
            """

            | placement    | M/s              | datagrams |
            | ---          | ---              | ---       |
            | app\\|engines | 5.53 (3.57–7.05) | 2         |
            | all          | 1                |           |

            | bytes for each | typical |
            | ---            | ---     |
            | peer           | 66406   |
            """,
            results.toString());
    }

    @Test
    void shouldKeepEveryMeasurementInAFile(@TempDir final Path directory) throws IOException
    {
        add("all", 5, 2);
        add("all", 6, Double.NaN);
        final Path file = directory.resolve("results.json");

        results.write(file, Map.of("rounds", "2"));

        final Map<String, Object> written = JSON.std.mapFrom(Files.readString(file));
        assertEquals(Map.of("rounds", "2"), written.get("settings"));
        final List<?> rows = (List<?>)written.get("rows");
        assertEquals(Map.of("placement", "all", "M/s", 5.0, "datagrams", 2.0), rows.get(0));
        assertTrue(((Map<?, ?>)rows.get(1)).containsKey("datagrams"));
    }

    @Test
    void shouldReportMedianAndRange()
    {
        assertEquals(2, samples(3, 1, 2).median());
        assertEquals(2.5, samples(4, 1, 2, 3).median());
        assertEquals(4, samples(4, 1, 2, 3).highest());
        assertTrue(Double.isNaN(samples().median()));
        assertEquals("", samples().toString());
        assertEquals("0.00123", samples(0.001234).toString());
        assertEquals("123 (0–∞)", samples(0, 123.4, Double.POSITIVE_INFINITY).toString());
    }

    private static Samples samples(final double... values)
    {
        return new Samples(Arrays.stream(values).boxed().toList());
    }
}
