package io.hearsay.system.swarm;

import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** Runs the scripted scenarios. */
@Tag("ci")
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
        scenario.verify();
    }

    @Tag("long")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("longScenarios")
    void shouldKeepGuaranteesAtScale(final Scenario scenario)
    {
        scenario.verify();
    }

    /** With these seeds, a node replaces most of its address list in one update while its peer table is full. */
    @ParameterizedTest
    @ValueSource(longs = {9, 18})
    void shouldReuseTheAddressesOfFormerMembers(final long seed)
    {
        Outcome.of("FULL_PEER_TABLE", seed, CapacityScripts::peerTable).assertNoViolations();
    }

    private static Stream<Scenario> selected()
    {
        final String pattern = System.getProperty("swarm.scenario", ".*");
        final List<Scenario> scenarios =
            Stream.of(Scenario.values()).filter(scenario -> scenario.name().matches(pattern)).toList();
        assertFalse(scenarios.isEmpty(), "No scenario matches " + pattern);
        return scenarios.stream();
    }
}
