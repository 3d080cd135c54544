package io.hearsay.perf.defaults;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

import io.hearsay.perf.rig.Samples;

/** Collects the verdicts on the costs of the working tree, relative to those of a baseline. */
final class Comparison
{
    private final List<String> lines = new ArrayList<>();
    private final List<String> regressions = new ArrayList<>();

    /**
     * Compares two series of a cost. Elements with the same index were measured directly after each other, so the
     * median of their ratios does not depend on the speed of the machine.
     *
     * @param maxRatio the ratio above which the working tree has regressed.
     * @param noise an absolute increase that is not a regression, for costs that are nearly zero.
     */
    void add(
        final String cost, final List<Double> baseline, final List<Double> candidate, final double maxRatio,
        final double noise)
    {
        final double increase = new Samples(candidate).median() - new Samples(baseline).median();
        if (Double.isNaN(increase))
        {
            lines.add("NOT MEASURED " + cost);
            return;
        }

        final Samples ratios = new Samples(IntStream.range(0, baseline.size())
            .mapToObj(i -> candidate.get(i).equals(baseline.get(i)) ? 1 : candidate.get(i) / baseline.get(i)).toList());
        final boolean isRegression = ratios.median() > maxRatio && increase > noise;
        lines.add(String.format(
            Locale.ROOT, "%-12s %s: working tree / baseline = %s, maximum %.2f",
            isRegression ? "REGRESSION" : "OK", cost, ratios, maxRatio));
        if (isRegression)
        {
            regressions.add(cost);
        }
    }

    void requireNoRegression()
    {
        if (!regressions.isEmpty())
        {
            throw new IllegalStateException("The working tree has regressed in: " + String.join("; ", regressions));
        }
    }

    @Override
    public String toString()
    {
        return String.join("\n", lines);
    }
}
