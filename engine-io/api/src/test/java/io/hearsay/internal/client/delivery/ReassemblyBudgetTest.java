package io.hearsay.internal.client.delivery;

import java.util.concurrent.atomic.AtomicLong;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.client.delivery.ReassemblyBudget.GUARANTEED_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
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

        final UnsafeBuffer one = new UnsafeBuffer();
        final UnsafeBuffer other = new UnsafeBuffer();

        assertTrue(first.tryAllocate(one, GUARANTEED_LENGTH + 1_000));
        assertTrue(second.tryAllocate(other, GUARANTEED_LENGTH));
        assertFalse(second.tryAllocate(one, 1));

        first.free(one);
        assertFalse(second.tryAllocate(one, 1_001));
        assertTrue(second.tryAllocate(one, 1_000));

        second.free(other);
        second.free(one);
        assertEquals(1_000, available.get());
    }
}
