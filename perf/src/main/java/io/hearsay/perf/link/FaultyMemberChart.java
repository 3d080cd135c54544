package io.hearsay.perf.link;

import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.hearsay.perf.rig.Row;
import io.hearsay.perf.rig.Samples;

/** Plots the medians of {@link FaultyMemberRig} as SVG, with one group of bars per fault on a common linear scale. */
final class FaultyMemberChart
{
    private static final String LATENCY = "max ms";
    private static final Map<String, String> LABELS = Map.of(
        "hearsay", "Hearsay, waiting",
        "hearsay-max-lag", "Hearsay, not waiting",
        "aeron-min", "Aeron, waiting",
        "aeron-max", "Aeron, not waiting",
        "jgroups", "JGroups, waiting");
    private static final int HEADER_HEIGHT = 64;
    private static final int ROW_HEIGHT = 19;
    private static final int WIDTH = 900;
    private static final int FAULT_X = 20;
    private static final int BAR_X = 230;
    private static final int BAR_WIDTH = 350;
    private static final int RATE_X = 700;
    private static final int LOST_X = 880;

    private final StringBuilder svg = new StringBuilder();
    private final double longestMs;
    private int y = HEADER_HEIGHT;

    private FaultyMemberChart(final double longestMs)
    {
        this.longestMs = longestMs;
    }

    static String plot(final List<Row> rows, final String title)
    {
        final double longestMs =
            rows.stream().mapToDouble((row) -> row.metric(LATENCY)).filter(Double::isFinite).reduce(1, Math::max);
        return new FaultyMemberChart(longestMs).draw(rows, title);
    }

    private String draw(final List<Row> rows, final String title)
    {
        add("<rect width='100%%' height='100%%' fill='white'/>");
        add("<text x='%d' y='22'>%s</text>", FAULT_X, title);
        add("<g font-weight='bold'>");
        text(FAULT_X, "start", "Fault");
        text(BAR_X, "start", "Healthy receiver: maximum latency in ms");
        text(RATE_X, "end", "Healthy: MB/s");
        text(LOST_X, "end", "Faulty: messages lost");
        add("</g>");
        for (final List<Row> fault : groupBy(rows, "fault"))
        {
            add("<path d='M%d %dH%d' stroke='#dddddd'/>", FAULT_X, y + ROW_HEIGHT / 2, LOST_X);
            y += ROW_HEIGHT / 2;
            add("<text x='%d' y='%d'>%s</text>", FAULT_X, y + ROW_HEIGHT, fault.get(0).parameter("fault"));
            groupBy(fault, "system").forEach(this::drawBar);
        }
        return "<svg xmlns='http://www.w3.org/2000/svg' width='" + WIDTH + "' height='" + (y + ROW_HEIGHT) +
            "' font-family='sans-serif' font-size='13'>\n" + svg + "</svg>\n";
    }

    private void drawBar(final List<Row> rounds)
    {
        final String system = rounds.get(0).parameter("system").toString();
        final double latencyMs = median(rounds, LATENCY);
        // A lost message has an infinite latency, which fills the scale.
        final int width = (int)Math.ceil(BAR_WIDTH * Math.min(1, latencyMs / longestMs));

        y += ROW_HEIGHT;
        text(BAR_X - 8, "end", LABELS.getOrDefault(system, system));
        add("<rect x='%d' y='%d' width='%d' height='13' fill='%s'/>",
            BAR_X, y - 11, width, system.startsWith("hearsay") ? "#0072b2" : "#777777");
        text(BAR_X + width + 6, "start", format(latencyMs));
        text(RATE_X, "end", format(median(rounds, "MB/s")));
        text(LOST_X, "end", format(median(rounds, "faulty lost")));
    }

    private static List<List<Row>> groupBy(final List<Row> rows, final String parameter)
    {
        return rows.stream().map((row) -> row.parameter(parameter)).distinct()
            .map((value) -> rows.stream().filter((row) -> value.equals(row.parameter(parameter))).toList()).toList();
    }

    private static double median(final List<Row> rounds, final String metric)
    {
        final List<Double> known = rounds.stream().map((row) -> row.metric(metric))
            .filter((value) -> !value.isNaN()).toList();
        return known.isEmpty() ? Double.NaN : new Samples(known).median();
    }

    private static String format(final double value)
    {
        if (Double.isFinite(value))
        {
            return new Samples(List.of(value)).toString();
        }
        return Double.isNaN(value) ? "–" : "∞";
    }

    private void text(final int x, final String anchor, final String text)
    {
        add("<text x='%d' y='%d' text-anchor='%s'>%s</text>", x, y, anchor, text);
    }

    private void add(final String format, final Object... arguments)
    {
        svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }
}
