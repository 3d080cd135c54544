package io.hearsay.internal.client;

import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.client.ReassemblyBudget.GUARANTEED_LENGTH;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReassemblyBudgetTest
{
    @Test
    void shouldShareTheBudgetAboveTheGuaranteedLength()
    {
        final AtomicLong available = new AtomicLong(1_000);
        final ReassemblyBudget first = new ReassemblyBudget(available);
        final ReassemblyBudget second = new ReassemblyBudget(available);

        assertTrue(first.tryReserve(GUARANTEED_LENGTH + 1_000));
        assertTrue(second.tryReserve(GUARANTEED_LENGTH));
        assertFalse(second.tryReserve(1));

        first.close();
        first.close();

        assertFalse(second.tryReserve(1_001));
        assertTrue(second.tryReserve(1_000));
    }
}
