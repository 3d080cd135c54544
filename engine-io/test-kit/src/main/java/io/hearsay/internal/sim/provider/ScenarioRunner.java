package io.hearsay.internal.sim.provider;

import java.util.stream.LongStream;

/**
 * Runs a scenario once per seed.
 *
 * @param <S> <code>TestCluster.Scenario</code>.
 */
public interface ScenarioRunner<S>
{
    void run(LongStream seeds, S scenario);
}
