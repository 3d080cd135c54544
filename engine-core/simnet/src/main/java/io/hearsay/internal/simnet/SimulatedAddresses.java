package io.hearsay.internal.simnet;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

import io.hearsay.internal.core.peer.RawAddress;
import org.agrona.collections.Object2IntHashMap;

/**
 * Assigns an index to each address string of a {@link SimulatedNetwork}, so that routing works on integers. Entries are
 * never removed.
 */
final class SimulatedAddresses
{
    /** The special value that {@link #resolve} returns instead of an index if an address is malformed. */
    static final int NONE = -1;

    private final Object2IntHashMap<String> indexByName = new Object2IntHashMap<>(NONE);
    private final List<String> names = new ArrayList<>();
    private final BitSet valid = new BitSet();

    /** Returns the index of an address, assigning a new index on first use. */
    int indexOf(final String name)
    {
        final int known = indexByName.getValue(name);
        if (known != NONE)
        {
            return known;
        }

        final int index = names.size();
        names.add(name);
        indexByName.put(name, index);
        valid.set(index, RawAddress.isValid(name));
        return index;
    }

    /**
     * Returns the index that identifies an address in the simulated network, or {@link #NONE} if the address is
     * malformed.
     */
    int resolve(final String raw)
    {
        final int known = raw == null ? NONE : indexByName.getValue(raw);
        if (known != NONE)
        {
            return valid.get(known) ? known : NONE;
        }

        return RawAddress.isValid(raw) ? indexOf(raw) : NONE;
    }

    String name(final int index)
    {
        return names.get(index);
    }

    int count()
    {
        return names.size();
    }
}
