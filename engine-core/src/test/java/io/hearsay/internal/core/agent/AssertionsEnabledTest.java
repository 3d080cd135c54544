package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.options.Settings;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertThrows;

class AssertionsEnabledTest
{
    @Test
    void shouldFailWhenAnInvariantIsViolated()
    {
        final Origin started = new ComponentFixture(new Settings()).addStream(9);

        assertThrows(AssertionError.class, () -> started.window.start(5), "Tests must run with -ea");
    }
}
