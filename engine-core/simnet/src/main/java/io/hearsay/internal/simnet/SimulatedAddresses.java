package io.hearsay.internal.simnet;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.agrona.collections.Object2IntHashMap;

/**
 * Assigns an index to each address string of a {@link SimulatedNetwork}, so that routing works on integers. Entries are
 * never removed.
 */
final class SimulatedAddresses
{
    /** The special value that {@link #resolve} returns instead of an index if an address is malformed. */
    static final int NONE = -1;

    private static final Pattern ADDRESS = Pattern.compile("(?:[\\w.-]{1,255}|\\[[\\w.:%-]{2,253}]):(\\d{1,5})");
    private static final int MAX_PORT = 65_535;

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
        valid.set(index, isValid(name));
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

        return isValid(raw) ? indexOf(raw) : NONE;
    }

    /** Accepts host names as well as IP literals, because simulated hosts have names. */
    private static boolean isValid(final String text)
    {
        final Matcher matcher = ADDRESS.matcher(text == null ? "" : text);
        final int port = matcher.matches() ? Integer.parseInt(matcher.group(1)) : 0;
        return port > 0 && port <= MAX_PORT;
    }

    String name(final int index)
    {
        return names.get(index);
    }
}
