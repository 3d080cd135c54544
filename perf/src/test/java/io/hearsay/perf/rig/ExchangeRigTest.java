package io.hearsay.perf.rig;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class ExchangeRigTest
{
    @Test
    @Tag("long")
    void shouldMeasureEachExchangeWithBothKindsOfKey()
    {
        assertEquals(6 * 2, run("shared,certificates").rows().stream().filter(row -> row.metric("p50 µs") > 0).count());
    }

    @Test
    void shouldRejectUnknownKindOfKey()
    {
        assertThrows(IllegalArgumentException.class, () -> run("certificate"));
    }

    private static Results run(final String keys)
    {
        final Results results = new Results();
        new ExchangeRig().run(
            new RigOptions(Map.of("keys", keys, "count", "1", "warmup", "0", "rounds", "1")::get),
            results,
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        return results;
    }
}
