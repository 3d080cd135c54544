package io.hearsay.internal.sim.swarm;

import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the scripted scenarios. A scenario that is listed in {@link ExpectedFailure} must still fail. */
class ScenarioTest
{
    static Stream<Scenario> shortScenarios()
    {
        return selected().filter(scenario -> !scenario.isLong());
    }

    static Stream<Scenario> longScenarios()
    {
        return selected().filter(Scenario::isLong);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("shortScenarios")
    void shouldKeepGuarantees(final Scenario scenario)
    {
        verify(scenario);
    }

    @Tag("long")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("longScenarios")
    void shouldKeepGuaranteesAtScale(final Scenario scenario)
    {
        verify(scenario);
    }

    private static Stream<Scenario> selected()
    {
        final String name = System.getProperty("swarm.scenario");
        return name == null ? Stream.of(Scenario.values()) : Stream.of(Scenario.valueOf(name));
    }

    private static void verify(final Scenario scenario)
    {
        final Outcome outcome = scenario.run();

        outcome.assertNothingUnexpected();
        for (final ExpectedFailure failure : ExpectedFailure.of(scenario))
        {
            assertTrue(
                outcome.expected().contains(failure),
                scenario + " no longer shows " + failure + ". If the defect is fixed, remove it from ExpectedFailure.");
        }
    }
}
