package io.hearsay.internal.crypto.protection;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DerivationBudgetTest
{
    private final DerivationBudget budget = new DerivationBudget();
    private long nowNs = Long.MAX_VALUE - MS_NS;

    @Test
    void shouldLimitDerivationsPerCycle()
    {
        assertEquals(DerivationBudget.LIMIT, takeInOneCycle(true));
        assertEquals(DerivationBudget.UNLISTED_LIMIT, takeInOneCycle(false));
    }

    @Test
    void shouldLimitFailedDerivationsRegardlessOfCycleRate()
    {
        assertEquals(DerivationBudget.CAPACITY, take(10_000, true));
        nowNs += 10 * MS_NS;
        assertEquals(8_000 / 100, take(10_000, true));
        nowNs += 1_000_000 * MS_NS;
        assertEquals(DerivationBudget.CAPACITY, take(10_000, true));
    }

    @Test
    void shouldReserveHalfForListedAddresses()
    {
        assertEquals(DerivationBudget.CAPACITY / 2, take(10_000, false));
        assertEquals(DerivationBudget.CAPACITY / 2, take(10_000, true));
        nowNs += 10 * MS_NS;
        assertEquals(0, take(10, false));
    }

    @Test
    void shouldRefundAuthenticatedPackets()
    {
        for (int cycle = 0; cycle < 1_000; cycle++)
        {
            budget.onCycle(nowNs);
            for (int i = 0; i < DerivationBudget.LIMIT; i++)
            {
                assertTrue(budget.tryAcquire(true));
                budget.onVerified();
            }
            assertFalse(budget.tryAcquire(true));
        }
    }

    private int take(final int cycles, final boolean discovered)
    {
        int count = 0;
        for (int cycle = 0; cycle < cycles; cycle++)
        {
            count += takeInOneCycle(discovered);
        }
        return count;
    }

    private int takeInOneCycle(final boolean discovered)
    {
        budget.onCycle(nowNs);
        int count = 0;
        while (budget.tryAcquire(discovered))
        {
            count++;
        }
        return count;
    }
}
