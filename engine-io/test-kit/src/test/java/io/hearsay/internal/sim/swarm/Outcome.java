package io.hearsay.internal.sim.swarm;

import java.util.List;
import java.util.Map;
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
 * @param violations the violated guarantees.
 * @param traceHash a hash of the time and content of every datagram.
 */
record Outcome(String name, String steps, List<Violation> violations, long traceHash)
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
            final List<Violation> violations = cluster.finish();
            return new Outcome(name, cluster.toString(), violations, cluster.network().traceHash());
        }
        catch (final Throwable ex)
        {
            throw new AssertionError("Scenario " + name + " aborted: " + ex + "\n" + cluster, ex);
        }
    }

    void assertNoViolations()
    {
        if (!violations.isEmpty())
        {
            final Map<Rule, List<Violation>> byRule =
                violations.stream().collect(Collectors.groupingBy(Violation::rule, TreeMap::new, Collectors.toList()));
            throw new AssertionError("Scenario " + name + " violates " + byRule.keySet() + "\n" +
                byRule.values().stream().flatMap(group -> group.stream().limit(MAX_SHOWN_PER_RULE))
                .map(violation -> "  " + violation + "\n").collect(Collectors.joining()) + steps);
        }
    }
}
