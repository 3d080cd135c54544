package io.hearsay.internal.simnet;

import java.util.Arrays;

/**
 * Maps network addresses to the integer handles by which one {@link SimulatedTransport} identifies them. Every
 * simulated node has an entry for every peer, so entries are kept small (8 to 16 bytes) to support large clusters. The
 * data is stored in two arrays:
 * <ul>
 * <li>{@code table} is a hash table with linear probing, keyed by address. A slot holds {@code handle + 1}, or 0 if it
 * is empty.</li>
 * <li>{@code addresses} holds the address of each handle, or {@link #FREE}.</li>
 * </ul>
 */
final class AddressHandles
{
    private static final int FREE = -1;
    private static final int MIN_LENGTH = 16;

    private int[] table = new int[MIN_LENGTH];
    private int[] addresses = new int[MIN_LENGTH];
    private long[] retained = new long[1];
    private int limit;
    /** No handle below this one is free. */
    private int firstFree;
    private int count;

    /** Returns the number of addresses that have a handle. */
    int count()
    {
        return count;
    }

    /** Returns the handle of an address, allocating a handle if necessary. */
    int handleOf(final int address)
    {
        final int slot = slotOf(address);
        if (table[slot] != 0)
        {
            return table[slot] - 1;
        }

        final int handle = allocateHandle();
        addresses[handle] = address;
        count++;
        if (count > table.length / 4 * 3)
        {
            rehash();
        }
        else
        {
            table[slot] = handle + 1;
        }

        return handle;
    }

    /** Returns the handle of an address, or -1 if it has none. */
    int find(final int address)
    {
        return table[slotOf(address)] - 1;
    }

    /** Returns true if the handle is currently assigned to an address. */
    boolean isValid(final int handle)
    {
        return handle >= 0 && handle < limit && addresses[handle] >= 0;
    }

    /** Returns the address to which a handle is assigned. The handle must be valid. */
    int addressOf(final int handle)
    {
        return addresses[handle];
    }

    boolean isRetained(final int handle)
    {
        return (retained[handle >>> 6] & 1L << handle) != 0;
    }

    void retain(final int handle)
    {
        retained[handle >>> 6] |= 1L << handle;
    }

    /** Makes an address handle available for reuse. The handle must currently be assigned to an address. */
    void free(final int handle)
    {
        remove(slotOf(addresses[handle]));
        retained[handle >>> 6] &= ~(1L << handle);
        addresses[handle] = FREE;
        firstFree = Math.min(firstFree, handle);
        count--;
    }

    private int allocateHandle()
    {
        while (firstFree < limit && addresses[firstFree] != FREE)
        {
            firstFree++;
        }
        if (firstFree < limit)
        {
            return firstFree;
        }

        if (limit == addresses.length)
        {
            final int length = limit + (limit >> 2);
            addresses = Arrays.copyOf(addresses, length);
            retained = Arrays.copyOf(retained, (length >>> 6) + 1);
        }

        return limit++;
    }

    private void rehash()
    {
        table = new int[table.length * 2];
        for (int handle = 0; handle < limit; handle++)
        {
            if (addresses[handle] >= 0)
            {
                table[slotOf(addresses[handle])] = handle + 1;
            }
        }
    }

    /** Returns the hash table slot that contains an address, or the empty slot in which to insert the address. */
    private int slotOf(final int address)
    {
        int slot = hash(address);
        while (table[slot] != 0 && addresses[table[slot] - 1] != address)
        {
            slot = slot + 1 & table.length - 1;
        }

        return slot;
    }

    /** Clears a hash table slot by backward-shift deletion, so that the table needs no tombstones. */
    private void remove(final int slot)
    {
        final int mask = table.length - 1;
        int hole = slot;
        for (int next = hole + 1 & mask; table[next] != 0; next = next + 1 & mask)
        {
            final int home = hash(addresses[table[next] - 1]);
            if ((next - home & mask) >= (next - hole & mask))
            {
                table[hole] = table[next];
                hole = next;
            }
        }
        table[hole] = 0;
    }

    private int hash(final int address)
    {
        return (address * 0x9E37_79B9 >>> 7) & table.length - 1;
    }
}
