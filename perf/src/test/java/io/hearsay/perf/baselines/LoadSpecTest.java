package io.hearsay.perf.baselines;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertThrows;

class LoadSpecTest
{
    @Test
    void shouldRejectInvalidOptions()
    {
        assertThrows(IllegalArgumentException.class, () -> spec(1, 1, 64));
        assertThrows(IllegalArgumentException.class, () -> spec(3, 4, 64));
        assertThrows(IllegalArgumentException.class, () -> spec(3, 1, 15));
        assertThrows(IllegalArgumentException.class, () -> IdleMode.named("dreaming"));
        assertThrows(IllegalArgumentException.class, () -> Baselines.variants("carrier-pigeon"));
    }

    private static LoadSpec spec(final int nodes, final int publishers, final int size)
    {
        return new LoadSpec("one", "two", nodes, publishers, size, Placement.ALL, IdleMode.SPINNING, 1);
    }
}
