package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;

import io.hearsay.system.check.Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Injects each fault once into real processes. <code>mvn -q -Prun,faults</code> runs the same test for a longer time.
 */
@Tag("long")
class FaultCheck
{
    private static final EnumSet<Operation.Type> ONLY_SIMULATED = EnumSet.of(Operation.Type.INVALIDATE);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void shouldKeepGuaranteesWithSharedKey() throws IOException
    {
        injectEachFault(false);
    }

    @Test
    void shouldKeepGuaranteesWithCertificatesAndJournals() throws IOException
    {
        injectEachFault(true);
    }

    private void injectEachFault(final boolean hasCertificates) throws IOException
    {
        final Optional<String> unavailableReason = Deployment.unavailableReason();
        assumeTrue(unavailableReason.isEmpty(), unavailableReason::get);

        try (Deployment deployment = new Deployment(directory, hasCertificates, System.out))
        {
            final Map<String, Integer> summary = new FaultRun(deployment, hasCertificates ? 2 : 1).run(Duration.ZERO);

            for (final Operation.Type type : EnumSet.complementOf(ONLY_SIMULATED))
            {
                assertTrue(summary.containsKey(type + " confirmed"), "No " + type + " was confirmed: " + summary);
            }
        }
    }
}
