package io.hearsay.internal.crypto.protection.tampering;

import java.util.List;

import com.code_intelligence.jazzer.junit.FuzzTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a coverage-guided search for a datagram that violates an invariant of {@link OpenCheck}:
 * <pre>
 *     mvn -Pfuzz -pl engine-crypto -am test -Dfuzz.target=OpenFuzzer -Dfuzz.seconds=600
 * </pre>
 * The corpus is stored in <code>engine-crypto/.cifuzz-corpus</code>. Failing inputs are saved as test resources, which
 * {@link OpenSeedsTest} replays. The normal build skips this class, because the fuzzer would instrument all tests in
 * the same JVM.
 */
class OpenFuzzer
{
    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldOpenAnything(final byte[] input)
    {
        OpenCheck.check(input);
    }

    static List<byte[]> seeds()
    {
        return OpenSeeds.all();
    }
}
