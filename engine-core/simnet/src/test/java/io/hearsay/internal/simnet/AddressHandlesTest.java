package io.hearsay.internal.simnet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

class AddressHandlesTest
{
    @Test
    void shouldMatchReferenceMapAndReuseLowestFreeHandle()
    {
        Seeded.run(20, (random) ->
        {
            final AddressHandles handles = new AddressHandles();
            final Map<Integer, Integer> model = new HashMap<>();
            final TreeSet<Integer> free = new TreeSet<>();
            final boolean[] retained = new boolean[1_000];
            int limit = 0;
            for (int i = 0; i < 20_000; i++)
            {
                final int address = random.nextInt(i < 10_000 ? 500 : 40);
                final Integer known = model.get(address);
                if (known != null && random.nextInt(3) == 0)
                {
                    handles.free(known);
                    model.remove(address);
                    free.add(known);
                    retained[known] = false;
                    assertFalse(handles.isValid(known));
                }
                else
                {
                    final int expected;
                    if (known != null)
                    {
                        expected = known;
                    }
                    else if (free.isEmpty())
                    {
                        expected = limit++;
                    }
                    else
                    {
                        expected = free.pollFirst();
                    }
                    model.put(address, expected);
                    assertEquals(expected, handles.handleOf(address));
                    if (random.nextBoolean())
                    {
                        handles.retain(expected);
                        retained[expected] = true;
                    }
                    assertEquals(retained[expected], handles.isRetained(expected));
                }
                assertEquals(model.size(), handles.count());
            }
            model.forEach((address, handle) ->
            {
                assertTrue(handles.isValid(handle));
                assertEquals(address, handles.addressOf(handle));
                assertEquals(handle, handles.handleOf(address));
            });
        });
    }
}
