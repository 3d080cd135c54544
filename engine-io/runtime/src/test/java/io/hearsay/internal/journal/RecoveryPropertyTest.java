package io.hearsay.internal.journal;

import java.io.IOException;
import java.io.UncheckedIOException;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the checks of {@link JournalFuzzer} on seeded random mutations.
 */
@Tag("long")
@Timeout(180)
class RecoveryPropertyTest
{
    @Test
    void shouldRecoverFromRandomCorruption()
    {
        final JournalFuzzer fuzzer = new JournalFuzzer();
        Seeded.run(150, random ->
        {
            final byte[] input = new byte[1 + random.nextInt(48)];
            random.nextBytes(input);
            try
            {
                fuzzer.shouldRecoverFromArbitraryCorruption(input);
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        });
    }
}
