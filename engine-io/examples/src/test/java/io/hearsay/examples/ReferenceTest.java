package io.hearsay.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.metrics.MetricName;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks REFERENCE.md against the option and counter declarations, and limits the size of the supported sets.
 * Run with <code>-Ddocs.write=true</code> to regenerate the tables.
 */
class ReferenceTest
{
    private static final Path DOCS = Documents.ROOT.resolve("engine-io/docs");
    private static final Path REFERENCE = DOCS.resolve("operations/REFERENCE.md");
    private static final String OPTION_HEADER = header("Option", "Default", "Range", "Description");

    @Test
    void shouldMatchDeclarations() throws IOException
    {
        final String actual = Documents.read(REFERENCE);
        String expected = withTable(actual, "## Options", OPTION_HEADER, options(true));
        expected = withTable(
            expected, "## Metrics", header("Prometheus name", "Counter", "Description"), supportedMetrics());
        expected = withTable(expected, "## Conditions", header("Code", "Kind", "Log level", "Meaning", "Remedy"),
            Arrays.stream(Warning.Code.values()).map(ReferenceTest::conditionRow).toList());
        expected = withTable(expected, "## Diagnostic options", OPTION_HEADER, options(false));
        // The command "stat NAME" describes the diagnostic counters of the engine.
        for (final CounterScope scope : EnumSet.complementOf(EnumSet.of(CounterScope.ENGINE)))
        {
            final String heading = "### Per-" + scope.name().toLowerCase(Locale.ROOT) + " counters";
            final List<String> rows = CounterDescriptor.of(scope).stream().filter(counter -> !counter.isSupported())
                .map(counter -> row(code(counter.label()), counter.unit(), counter.explanation())).toList();
            expected = withTable(expected, heading, header("Counter", "Unit", "Description"), rows);
        }

        if (Boolean.getBoolean("docs.write"))
        {
            Files.writeString(REFERENCE, expected);
            return;
        }
        assertEquals(expected, actual, "REFERENCE.md is out of date. Run this test with -Ddocs.write=true.");
    }

    @Test
    void shouldLimitSupportedOptionsAndMetrics()
    {
        assertTrue(options(true).size() <= 34, "More than 34 options are supported");
        assertTrue(supportedMetrics().size() <= 43, "More than 43 metrics are supported");
    }

    @Test
    void shouldUseOnlySupportedMetricsInDashboardAlertsAndGuides() throws IOException
    {
        final String supported = String.join("", supportedMetrics());
        final Pattern metric = Pattern.compile("\\bhearsay(?!_discovery\\b)(_[a-z]+)+\\b"); // Excludes a SQL table.
        try (Stream<Path> files = Files.walk(DOCS))
        {
            final List<String> names = files
                .filter(file -> file.toString().matches(".*(\\.md|grafana\\.json|alerts\\.yml)"))
                .filter(file -> !file.equals(REFERENCE))
                .flatMap(file -> metric.matcher(Documents.read(file)).results()).map(MatchResult::group)
                .map(name -> name.replaceAll("_(seconds_bucket|histogram_total)$", "_seconds")).toList();

            assertFalse(names.isEmpty());
            assertEquals(List.of(), names.stream().filter(name -> !supported.contains(code(name))).toList());
        }
    }

    @Test
    void shouldDescribeEveryAlertInTheOperationsGuide()
    {
        assertEquals(alerts("alerts.yml", "alert: (\\w+)"), alerts("OPERATIONS.md", "\n\\| `(Hearsay\\w+)`"));
    }

    private static List<String> alerts(final String file, final String pattern)
    {
        return Pattern.compile(pattern).matcher(Documents.read(REFERENCE.resolveSibling(file))).results()
            .map(match -> match.group(1)).sorted().toList();
    }

    private static List<String> options(final boolean isSupported)
    {
        return Stream.concat(
            Arrays.stream(EngineProperty.values()).filter(option -> option.isSupported() == isSupported)
                .map(option -> row(code(option.key()), code(option.defaultValue()), "", option.explanation())),
            Arrays.stream(EngineOption.values()).filter(option -> option.isSupported() == isSupported)
                .map(ReferenceTest::optionRow)).toList();
    }

    private static String optionRow(final EngineOption option)
    {
        final String defaultValue = option.unit().format(option.defaultValue());
        return row(code(option.key()), code(defaultValue), option.range(), option.explanation());
    }

    private static String conditionRow(final Warning.Code condition)
    {
        return row(code(condition.name()), condition.kind().name().toLowerCase(Locale.ROOT), condition.level().name(),
            condition.meaning(), condition.remedy());
    }

    private static List<String> supportedMetrics()
    {
        final List<String> rows = new ArrayList<>(List.of(
            row("`hearsay_up`", "", "1 if the engine is running. If 0, the other metrics keep their last values."),
            row("`hearsay_info`", "", "Current node ID and bind address, in the labels `node` and `address`."),
            row("`hearsay_publish_limited`", "", "1 while publishing is limited, with the labels `member`, `topic` " +
                "and `cause`. Otherwise absent."),
            row("`hearsay_subscription_lag_seconds`", "", "Age of the message that a durable subscription is " +
                "processing, or 0, with the labels `topic` and `subscription`. The diagnostic metric " +
                "hearsay_subscription_retries_total counts its repeated calls."),
            row("`hearsay_start_timestamp_seconds`", "", "Unix time at which the engine started.")));
        for (final CounterDescriptor counter : CounterDescriptor.values())
        {
            if (counter.isSupported())
            {
                final String label = counter.scope() == CounterScope.ENGINE ? counter.label() : "";
                rows.add(row(code(MetricName.prometheusName(counter)), code(label), counter.explanation()));
            }
        }
        for (final LatencyDescriptor latency : LatencyDescriptor.values())
        {
            final String name = "hearsay_" + latency.label().replace('-', '_') + "_latency_seconds";
            rows.add(row(code(name) + " (histogram)", "", latency.explanation()));
        }
        return rows;
    }

    private static String code(final String text)
    {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    private static String row(final String... cells)
    {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String header(final String... titles)
    {
        return row(titles) + "| --- ".repeat(titles.length) + "|\n";
    }

    /** Replaces the first table below a heading. */
    private static String withTable(
        final String document, final String heading, final String header, final List<String> rows)
    {
        final int section = document.indexOf("\n" + heading + "\n");
        assertTrue(section >= 0, "Missing heading: " + heading);
        final int start = document.indexOf("\n| ", section) + 1;
        final int end = document.indexOf("|\n\n", start);
        final String remainder = end < 0 ? "" : document.substring(end + 2);
        return document.substring(0, start) + header + String.join("", rows) + remainder;
    }
}
