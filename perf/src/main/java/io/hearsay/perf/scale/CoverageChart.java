package io.hearsay.perf.scale;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Plots the fraction of nodes that have received a message over time as an SVG chart, with one curve per
 * {@link Dissemination} strategy.
 */
final class CoverageChart
{
    private static final int WIDTH = 960;
    private static final int HEIGHT = 540;
    private static final int LEFT = 80;
    private static final int RIGHT = 40;
    private static final int TOP = 80;
    private static final int BOTTOM = 70;
    private static final int TICK_ROUND_TRIPS = 5;
    private static final int TICK_PERCENT = 20;
    private static final int ALL_PERCENT = 100;
    private static final int LEGEND_STEP = 26;
    private static final int LEGEND_WIDTH = 480;
    private static final String[] COLORS = {"#d1495b", "#8d96a3", "#00798c"};

    private final int nodeCount;
    private final double loss;
    private final List<Curve> curves = new ArrayList<>();

    private record Curve(String title, BroadcastSimulation.Result result)
    {
    }

    CoverageChart(final int nodeCount, final double loss)
    {
        this.nodeCount = nodeCount;
        this.loss = loss;
    }

    void add(final String title, final BroadcastSimulation.Result result)
    {
        curves.add(new Curve(title, result));
    }

    String svg()
    {
        final int maxRoundTrips = maxRoundTrips();
        final StringBuilder svg = new StringBuilder(1 << 14);
        svg.append(String.format(
            Locale.ROOT,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" " +
            "font-family=\"Helvetica, Arial, sans-serif\" font-size=\"15\" fill=\"#222\">%n" +
            "<rect width=\"%d\" height=\"%d\" fill=\"#fff\"/>%n" +
            "<text x=\"%d\" y=\"36\" font-size=\"21\">One message to %,d nodes, %.0f %% of datagrams lost</text>%n" +
            "<text x=\"%d\" y=\"58\" fill=\"#666\">fraction of nodes reached; real engines in virtual time</text>%n",
            WIDTH, HEIGHT, WIDTH, HEIGHT, LEFT, nodeCount, loss * ALL_PERCENT, LEFT));
        axes(svg, maxRoundTrips);
        for (int i = 0; i < curves.size(); i++)
        {
            curve(svg, i, maxRoundTrips);
        }

        return svg.append("</svg>\n").toString();
    }

    /**
     * Returns the length of the time axis, which covers all curves except the slowest. The legend shows all completion
     * times.
     */
    private int maxRoundTrips()
    {
        final long[] last = curves.stream().mapToLong(curve -> last(curve.result.reachedNs())).sorted().toArray();
        final double shown = last[Math.max(0, last.length - 2)];
        return Math.max(1,
            (int)Math.ceil(shown / BroadcastSimulation.ROUND_TRIP_NS / TICK_ROUND_TRIPS)) * TICK_ROUND_TRIPS;
    }

    private static long last(final long[] ascending)
    {
        return ascending.length == 0 ? 0 : ascending[ascending.length - 1];
    }

    private static void axes(final StringBuilder svg, final int maxRoundTrips)
    {
        for (int percent = 0; percent <= ALL_PERCENT; percent += TICK_PERCENT)
        {
            final double y = y((double)percent / ALL_PERCENT);
            svg.append(String.format(
                Locale.ROOT,
                "<line x1=\"%d\" y1=\"%.1f\" x2=\"%d\" y2=\"%.1f\" stroke=\"#ddd\"/>" +
                "<text x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%d %%</text>%n",
                LEFT, y, WIDTH - RIGHT, y, LEFT - 10, y + 5, percent));
        }
        for (int roundTrips = 0; roundTrips <= maxRoundTrips; roundTrips += TICK_ROUND_TRIPS)
        {
            svg.append(String.format(
                Locale.ROOT, "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%d</text>%n",
                x(roundTrips, maxRoundTrips), HEIGHT - BOTTOM + 24, roundTrips));
        }
        svg.append(String.format(
            Locale.ROOT, "<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">round trips since publication</text>%n",
            LEFT + (WIDTH - LEFT - RIGHT) / 2, HEIGHT - 18));
    }

    private void curve(final StringBuilder svg, final int index, final int maxRoundTrips)
    {
        final BroadcastSimulation.Result result = curves.get(index).result;
        final String color = COLORS[index % COLORS.length];
        svg.append(String.format(
            Locale.ROOT, "<polyline fill=\"none\" stroke=\"%s\" stroke-width=\"3\" points=\"%.1f,%.1f",
            color, x(0, maxRoundTrips), y(0)));
        final long[] reachedNs = result.reachedNs();
        for (int i = 0; i < reachedNs.length; i++)
        {
            final double roundTrips = (double)reachedNs[i] / BroadcastSimulation.ROUND_TRIP_NS;
            final boolean isBeyond = roundTrips > maxRoundTrips;
            if (isBeyond || i + 1 == reachedNs.length || reachedNs[i] != reachedNs[i + 1])
            {
                svg.append(String.format(
                    Locale.ROOT, " %.1f,%.1f",
                    x(Math.min(roundTrips, maxRoundTrips), maxRoundTrips), y((i + 1.0) / (nodeCount - 1))));
            }
            if (isBeyond)
            {
                break;
            }
        }
        final int legendX = WIDTH - RIGHT - LEGEND_WIDTH;
        final int legendY = HEIGHT - BOTTOM - 30 - LEGEND_STEP * (curves.size() - 1 - index);
        svg.append(String.format(
            Locale.ROOT,
            "\"/>%n<line x1=\"%d\" y1=\"%d\" x2=\"%d\" y2=\"%d\" stroke=\"%s\" stroke-width=\"3\"/>" +
            "<text x=\"%d\" y=\"%d\">%s: %.2f copies per node, complete in %.0f RTTs</text>%n",
            legendX, legendY, legendX + 30, legendY, color, legendX + 40, legendY + 5,
            curves.get(index).title, result.copies(), result.roundTrips(1, nodeCount - 1)));
    }

    private static double x(final double roundTrips, final int maxRoundTrips)
    {
        return LEFT + (WIDTH - LEFT - RIGHT) * roundTrips / maxRoundTrips;
    }

    private static double y(final double share)
    {
        return HEIGHT - BOTTOM - (HEIGHT - TOP - BOTTOM) * share;
    }
}
