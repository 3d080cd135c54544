package io.hearsay.internal.sim;

import java.util.PrimitiveIterator;
import java.util.stream.LongStream;

import io.hearsay.internal.sim.provider.ScenarioRunner;
import io.hearsay.test.TestCluster;

import static io.hearsay.internal.sim.DefaultTestCluster.require;
import static io.hearsay.test.TestCluster.SEED;

/** The service provider behind {@link TestCluster#test}. */
public final class DefaultScenarioRunner implements ScenarioRunner<TestCluster.Scenario>
{
    @Override
    public void run(final LongStream seeds, final TestCluster.Scenario scenario)
    {
        final String only = System.getProperty(SEED, "");
        require(only.matches("(-?\\d+)?"), "Invalid " + SEED + "=" + only + ": expected a whole number.");
        final PrimitiveIterator.OfLong iterator =
            (only.isEmpty() ? seeds : LongStream.of(Long.parseLong(only))).iterator();
        require(iterator.hasNext(), "The stream of seeds is empty. Pass at least one seed.");
        while (iterator.hasNext())
        {
            testSeed(iterator.nextLong(), scenario);
        }
    }

    /** Runs a scenario with the given seed, regardless of the system property. */
    public static void testSeed(final long seed, final TestCluster.Scenario scenario)
    {
        try (Simulation simulation = Simulation.inline(seed))
        {
            final DefaultTestCluster cluster = new DefaultTestCluster(simulation);
            scenario.run(cluster);
            simulation.rethrowFailure();
            cluster.checkConfiguredNames();
        }
        catch (final Throwable ex)
        {
            throw new AssertionError(
                ex + System.lineSeparator() + "Run this test again with -D" + SEED + "=" + seed, ex);
        }
    }
}
