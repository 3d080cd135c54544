package io.hearsay.perf.rig;

import com.fasterxml.jackson.jr.ob.JSON;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects benchmark measurements. The Markdown output summarizes repetitions in one line, and the JSON output lists
 * every measurement. Not thread-safe.
 */
public final class Results
{
    private static final JSON FORMAT =
        JSON.std.with(JSON.Feature.WRITE_NULL_PROPERTIES, JSON.Feature.PRETTY_PRINT_OUTPUT);
    private static final Path PROCESSORS = Path.of("/proc/cpuinfo");
    private static final String MODEL = "model name";

    private final String started = Instant.now().toString();
    private final List<Row> rows = new ArrayList<>();

    public void add(final Row row)
    {
        rows.add(row);
    }

    public List<Row> rows()
    {
        return rows;
    }

    /** Writes all measurements to a JSON file, replacing any existing file. */
    public void write(final Path file, final Map<String, String> settings) throws IOException
    {
        final Map<String, Object> all = new LinkedHashMap<>();
        all.put("started", started);
        all.put("processors", Runtime.getRuntime().availableProcessors());
        all.put("model", model());
        all.put("jvm", System.getProperty("java.vm.name") + ' ' + Runtime.version());
        all.put("settings", settings);
        all.put("rows", rows.stream().map(Row::toJson).toList());
        Files.writeString(file, FORMAT.asString(all) + '\n');
    }

    /** Returns the name of the processor. */
    public static String model()
    {
        try (Stream<String> lines = Files.lines(PROCESSORS))
        {
            return lines.filter((line) -> line.startsWith(MODEL))
                .map((line) -> line.substring(line.indexOf(':') + 1).trim())
                .findFirst().orElse(System.getProperty("os.arch"));
        }
        catch (final IOException | UncheckedIOException ignore)
        {
            return System.getProperty("os.arch");
        }
    }

    /** Formats the median and range of each metric, with one Markdown table for each set of columns. */
    @Override
    public String toString()
    {
        return rows.stream()
            .collect(Collectors.groupingBy(Row::columns, LinkedHashMap::new, Collectors.toList()))
            .entrySet().stream()
            .map((table) -> table(table.getKey(), table.getValue()))
            .collect(Collectors.joining());
    }

    private static String table(final List<String> columns, final List<Row> rows)
    {
        final List<List<String>> lines = new ArrayList<>(List.of(columns));
        rows.stream().collect(Collectors.groupingBy(Row::parameters, LinkedHashMap::new, Collectors.toList()))
            .forEach((parameters, repetitions) -> lines.add(columns.stream()
                .map((column) -> parameters.containsKey(column) ?
                    parameters.get(column).toString().replace("|", "\\|") : summary(repetitions, column))
                .toList()));
        final int[] widths = new int[columns.size()];
        for (int i = 0; i < widths.length; i++)
        {
            final int column = i;
            widths[i] = lines.stream().mapToInt((line) -> line.get(column).length()).max().orElse(0);
        }
        lines.add(1, columns.stream().map((column) -> "---").toList());

        final StringBuilder text = new StringBuilder("\n");
        for (final List<String> line : lines)
        {
            for (int i = 0; i < widths.length; i++)
            {
                text.append(String.format("| %-" + Math.max(3, widths[i]) + "s ", line.get(i)));
            }
            text.append("|\n");
        }
        return text.toString();
    }

    /** Summarizes one metric of several result rows, skipping unavailable values. */
    private static String summary(final List<Row> rows, final String metric)
    {
        final Samples samples =
            new Samples(rows.stream().map((row) -> row.metric(metric)).filter((value) -> !value.isNaN()).toList());
        return rows.get(0).hasQuartiles() ? samples.withoutOuterQuarters().toString() : samples.toString();
    }
}
