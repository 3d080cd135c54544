package io.hearsay.perf.rig;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static io.hearsay.perf.rig.OneWayReport.ALL;
import static io.hearsay.perf.rig.OneWayReport.LAYOUT;
import static io.hearsay.perf.rig.OneWayReport.MESSAGES;
import static io.hearsay.perf.rig.OneWayReport.PERCENTILES;
import static io.hearsay.perf.rig.OneWayReport.UNPREEMPTED;

/**
 * Plots the slices of {@link OneWayRig} as SVG, with one panel per layout and a common logarithmic axis. Solid lines
 * include all messages, and dashed lines exclude the preempted windows.
 */
final class LatencyChart
{
    private static final List<String> SELECTIONS = List.of(ALL, UNPREEMPTED);
    private static final List<String> COLORS = List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7");
    private static final int HEADER_HEIGHT = 80;
    private static final int PANEL_WIDTH = 450;
    private static final int PANEL_HEIGHT = 250;
    private static final int LEFT = 80;
    private static final int STEP = 110;
    private static final int TOP = 35;
    private static final int BOTTOM = 215;

    private final StringBuilder svg = new StringBuilder();
    private final List<Row> rows;
    private final List<Object> layouts;
    private final List<Object> systems;
    private final double minExponent;
    private final double maxExponent;

    private LatencyChart(final List<Row> rows)
    {
        this.rows = rows;
        layouts = rows.stream().map((row) -> row.parameter(LAYOUT)).distinct().toList();
        systems = rows.stream().map((row) -> row.parameter(LoadPlan.SYSTEM)).distinct().toList();
        final Samples all = new Samples(layouts.stream().flatMap((layout) -> systems.stream().flatMap(
            (system) -> SELECTIONS.stream().flatMap((messages) -> exponents(layout, system, messages).stream())))
            .toList());
        minExponent = Math.floor(all.lowest());
        maxExponent = Math.floor(all.highest()) + 1;
    }

    static String plot(final List<Row> rows, final int rate)
    {
        return new LatencyChart(rows).draw(rate);
    }

    private String draw(final int rate)
    {
        add("<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='13'>",
            2 * PANEL_WIDTH, HEADER_HEIGHT + (layouts.size() + 1) / 2 * PANEL_HEIGHT);
        add("<rect width='100%%' height='100%%' fill='white'/>");
        add("<text x='%d' y='22'>One-way latency in µs at %,d messages/s: medians of %d interleaved slices</text>",
            LEFT, rate, rows.size() / layouts.size() / systems.size() / SELECTIONS.size());
        add("<text x='%d' y='42'>Solid: all messages. Dashed: without the 3 ms windows in which a thread was " +
            "preempted.</text>", LEFT);
        for (int i = 0; i < systems.size(); i++)
        {
            add("<text x='%d' y='66' fill='%s'>— %s</text>", LEFT + 2 * STEP * i, color(i), systems.get(i));
        }
        for (int i = 0; i < layouts.size(); i++)
        {
            add("<g transform='translate(%d,%d)'>", i % 2 * PANEL_WIDTH, HEADER_HEIGHT + i / 2 * PANEL_HEIGHT);
            drawPanel(layouts.get(i));
            add("</g>");
        }
        return svg + "</svg>\n";
    }

    private void drawPanel(final Object layout)
    {
        add("<text x='%d' y='20' font-weight='bold'>%s</text>", LEFT, layout);
        for (double exponent = minExponent; exponent <= maxExponent; exponent++)
        {
            add("<path d='M%d %dh%d' stroke='#dddddd'/>", LEFT, y(exponent), (PERCENTILES.size() - 1) * STEP);
            add("<text x='%d' y='%d' text-anchor='end'>%,.0f</text>",
                LEFT - 8, y(exponent) + 4, Math.pow(10, exponent));
        }
        for (int i = 0; i < PERCENTILES.size(); i++)
        {
            add("<text x='%d' y='%d' text-anchor='middle'>%s</text>", LEFT + i * STEP, BOTTOM + 18, PERCENTILES.get(i));
        }
        for (int i = 0; i < systems.size(); i++)
        {
            drawLine(exponents(layout, systems.get(i), ALL), color(i), "none");
            drawLine(exponents(layout, systems.get(i), UNPREEMPTED), color(i), "5 4");
        }
    }

    private void drawLine(final List<Double> values, final String color, final String dashes)
    {
        final String points = IntStream.range(0, values.size())
            .mapToObj((i) -> (LEFT + i * STEP) + "," + y(values.get(i))).collect(Collectors.joining(" "));
        add("<polyline points='%s' fill='none' stroke='%s' stroke-width='2' stroke-dasharray='%s'/>",
            points, color, dashes);
    }

    private static String color(final int system)
    {
        return COLORS.get(system % COLORS.size());
    }

    /** Returns the decimal logarithm of each percentile's median, or nothing if all messages were excluded. */
    private List<Double> exponents(final Object layout, final Object system, final String messages)
    {
        final List<Row> slices = rows.stream().filter((row) -> layout.equals(row.parameter(LAYOUT)))
            .filter((row) -> system.equals(row.parameter(LoadPlan.SYSTEM)))
            .filter((row) -> messages.equals(row.parameter(MESSAGES)))
            .filter((row) -> !Double.isNaN(row.metric(LoadResult.MEDIAN))).toList();
        if (slices.isEmpty())
        {
            return List.of();
        }
        return PERCENTILES.stream()
            .map((name) -> new Samples(slices.stream().map((row) -> row.metric(name + " µs")).toList()))
            .map((samples) -> Math.log10(Math.max(1, samples.median()))).toList();
    }

    private long y(final double exponent)
    {
        return Math.round(BOTTOM - (BOTTOM - TOP) * (exponent - minExponent) / (maxExponent - minExponent));
    }

    private void add(final String format, final Object... arguments)
    {
        svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }
}
