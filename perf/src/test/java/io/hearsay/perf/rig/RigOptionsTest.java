package io.hearsay.perf.rig;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

class RigOptionsTest
{
    private final RigOptions options = new RigOptions(Map.of("rounds", "7", "ms", "-1", "nodes", "3,8")::get);

    @Test
    void shouldOverrideDefaultsAndRecordEffectiveValues()
    {
        assertEquals(7, options.number("rounds", 5));
        assertEquals(3, options.number("rate", 3));
        assertEquals(List.of(3, 8), options.numbers("nodes", "3"));
        assertEquals(List.of(), options.texts("jvm", ""));
        assertEquals(Map.of("rounds", "7", "rate", "3", "nodes", "3,8", "jvm", ""), options.used());
    }

    @Test
    void shouldRejectInvalidNumbers()
    {
        assertThrows(IllegalArgumentException.class, () -> options.number("ms", 1));
        assertThrows(IllegalArgumentException.class, () -> options.numbers("idle", "spinning"));
    }
}
