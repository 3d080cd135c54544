package io.hearsay.internal.sim.swarm;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.hearsay.internal.sim.check.Rule;
import io.hearsay.internal.sim.check.Violation;

/**
 * The result of one simulated scenario.
 *
 * @param name the scenario name, or the seed of a random scenario.
 * @param steps the steps that were executed.
 * @param expected the known defects that occurred.
 * @param unexpected all other violations.
 * @param traceHash a hash of the time and content of every datagram.
 */
record Outcome(String name, String steps, Set<ExpectedFailure> expected, List<Violation> unexpected, long traceHash)
{
    private static final int MAX_SHOWN_PER_RULE = 2;

    static Outcome ofSeed(final long seed)
    {
        return of(
            Long.toString(seed), seed, cluster -> new RandomScenario(cluster, seed).run(RandomScenario.sizeOf(seed)));
    }

    static Outcome of(final String name, final long seed, final Consumer<Cluster> script)
    {
        final Cluster cluster = new Cluster(seed);
        try (cluster)
        {
            script.accept(cluster);
            final Set<ExpectedFailure> expected = EnumSet.noneOf(ExpectedFailure.class);
            final List<Violation> unexpected = new ArrayList<>();
            for (final Violation violation : cluster.finish())
            {
                ExpectedFailure.explaining(violation, cluster)
                    .ifPresentOrElse(expected::add, () -> unexpected.add(violation));
            }
            return new Outcome(name, cluster.toString(), expected, unexpected, cluster.network().traceHash());
        }
        catch (final Throwable ex)
        {
            throw new AssertionError("Scenario " + name + " aborted: " + ex + "\n" + cluster, ex);
        }
    }

    void assertNothingUnexpected()
    {
        if (!unexpected.isEmpty())
        {
            final Map<Rule, List<Violation>> byRule =
                unexpected.stream().collect(Collectors.groupingBy(Violation::rule, TreeMap::new, Collectors.toList()));
            throw new AssertionError("Scenario " + name + " violates " + byRule.keySet() + "\n" +
                byRule.values().stream().flatMap(violations -> violations.stream().limit(MAX_SHOWN_PER_RULE))
                .map(violation -> "  " + violation + "\n").collect(Collectors.joining()) + steps);
        }
    }
}
