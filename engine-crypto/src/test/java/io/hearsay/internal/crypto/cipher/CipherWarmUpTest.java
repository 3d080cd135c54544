package io.hearsay.internal.crypto.cipher;

import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class CipherWarmUpTest
{
    @ParameterizedTest
    @EnumSource(Algorithm.class)
    void shouldRunUntilItIsRefusedATurn(final Algorithm algorithm)
    {
        final AtomicInteger turns = new AtomicInteger();

        assertEquals(3, CipherWarmUp.run(algorithm, () -> turns.incrementAndGet() <= 3));
    }
}
