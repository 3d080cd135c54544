package io.hearsay.system.swarm;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts a second event in each phase of a join, a catch-up and a close, and runs all checkers. */
@Tag("ci")
class TransitionTest
{
    /** A prime, so that the sample varies in every dimension. */
    private static final int SAMPLE_STRIDE = 53;

    static Stream<Transition.Case> sample()
    {
        return cases(true);
    }

    static Stream<Transition.Case> remainder()
    {
        return cases(false);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("sample")
    void shouldKeepGuarantees(final Transition.Case setup)
    {
        verify(setup);
    }

    @Tag("long")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("remainder")
    void shouldKeepGuaranteesInAllOtherCases(final Transition.Case setup)
    {
        verify(setup);
    }

    private static void verify(final Transition.Case setup)
    {
        Outcome.of(setup.toString(), setup.toString().hashCode(), cluster -> new Transition(cluster, setup).run())
            .assertNoViolations();
    }

    private static Stream<Transition.Case> cases(final boolean isSample)
    {
        final List<Transition.Case> all = Transition.allCases();
        return IntStream.range(0, all.size()).filter(i -> (i % SAMPLE_STRIDE == 0) == isSample).mapToObj(all::get)
            .filter(setup -> setup.toString().matches(System.getProperty("swarm.transition", ".*")));
    }
}
