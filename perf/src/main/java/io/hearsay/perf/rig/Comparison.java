package io.hearsay.perf.rig;

import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Throughput samples of two builds, in millions of messages per second. */
record Comparison(Samples baseline, Samples candidate)
{
    private static final double MIN_RATIO = 0.9;

    /** Stricter than 95% confidence, because the test is repeated after every round. */
    private static final double MIN_Z_SCORE = 2.5;

    /** The progress line of {@link LoadPlan}. Unlike the JSON output, it has the same format in older commits. */
    private static final Pattern MEASUREMENT =
        Pattern.compile("^round .*: +(\\d+\\.\\d+) M/s, .* lost (\\S+), dup (\\S+)$", Pattern.MULTILINE);

    /**
     * Returns the median throughput in the output of a {@link HeadToHeadRig} run, whose first measurements are a
     * warm-up. Rejects invalid measurements, also during the warm-up.
     */
    static double parseThroughput(final String output, final int warmUpCount, final int measuredCount)
    {
        final List<Double> values = MEASUREMENT.matcher(output).results().map(Comparison::throughput).toList();
        if (values.size() != warmUpCount + measuredCount)
        {
            throw new IllegalStateException(
                "Expected " + (warmUpCount + measuredCount) + " measurements, not " + values.size() + ":\n" + output);
        }
        return new Samples(values.subList(warmUpCount, values.size())).median();
    }

    private static double throughput(final MatchResult match)
    {
        final double throughput = Double.parseDouble(match.group(1));
        if (throughput == 0 || !"0".equals(match.group(2)) || !"0".equals(match.group(3)))
        {
            throw new IllegalStateException("Messages were not delivered exactly once: " + match.group());
        }
        return throughput;
    }

    double ratio()
    {
        return candidate.median() / baseline.median();
    }

    /** Returns true if the candidate differs significantly from the limit, by the Mann-Whitney U test. */
    boolean isConclusive()
    {
        final double n = baseline.values().count();
        final double m = candidate.values().count();
        final double u = candidate.values()
            .map(value -> baseline.values().filter(other -> value >= MIN_RATIO * other).count()).sum();
        return Math.abs(u - n * m / 2) >= MIN_Z_SCORE * Math.sqrt(n * m * (n + m + 1) / 12);
    }

    private boolean isRegression()
    {
        return ratio() < MIN_RATIO;
    }

    void requireNoRegression()
    {
        if (isRegression())
        {
            throw new IllegalStateException(summary());
        }
    }

    String summary()
    {
        return String.format(
            Locale.ROOT,
            "%s: working tree / baseline = %.3f (ratio of medians, minimum %.2f)%s",
            isRegression() ? "REGRESSION" : "OK",
            ratio(),
            MIN_RATIO,
            isConclusive() ? "" : ". The samples vary too much to be certain: consider more rounds.");
    }
}
