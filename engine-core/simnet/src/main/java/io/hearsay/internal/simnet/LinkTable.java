package io.hearsay.internal.simnet;

import java.util.Arrays;

import org.agrona.collections.Int2IntHashMap;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.collections.Object2IntHashMap;

/**
 * Stores the state of each simulated network path: its link settings, its transmit queue, and whether it is blocked. A
 * path leads from one address to another. Paths in the default state use no memory.
 */
final class LinkTable
{
    private static final int NO_GROUP = 0;

    private final Long2ObjectHashMap<SimulatedLink> links = new Long2ObjectHashMap<>();
    private final Long2LongHashMap queueEndNs = new Long2LongHashMap(0);
    private final LongHashSet blocked = new LongHashSet();
    private final Object2IntHashMap<String> groups = new Object2IntHashMap<>(-1);
    private final LongHashSet blockedGroups = new LongHashSet();
    private final Int2IntHashMap originalAddresses = new Int2IntHashMap(SimulatedAddresses.NONE);
    private int[] groupOf = new int[16];

    LinkTable()
    {
        groups.put(SimulatedNetwork.OTHERS, NO_GROUP);
    }

    void link(final int from, final int to, final SimulatedLink link)
    {
        if (link == null)
        {
            links.remove(pathKey(from, to));
        }
        else
        {
            links.put(pathKey(from, to), link);
        }
    }

    void inherit(final int address, final int previous)
    {
        originalAddresses.put(address, original(previous));
    }

    /** Returns the first address of the host that has an address. The host's settings are stored under it. */
    int original(final int address)
    {
        return originalAddresses.isEmpty() ? address : originalAddresses.getOrDefault(address, address);
    }

    /** Returns the link that is configured for a path, or the default link. */
    SimulatedLink linkOf(final int from, final int to, final SimulatedLink defaultLink)
    {
        final SimulatedLink override = links.isEmpty() ? null : links.get(pathKey(original(from), original(to)));
        return override == null ? defaultLink : override;
    }

    /** Returns the time at which the transmit queue of a path becomes empty. */
    long queueEndNs(final int from, final int to)
    {
        return queueEndNs.get(pathKey(from, to));
    }

    void queueEndNs(final int from, final int to, final long timeNs)
    {
        queueEndNs.put(pathKey(from, to), timeNs);
    }

    void block(final int from, final int to)
    {
        blocked.add(pathKey(from, to));
    }

    void unblock(final int from, final int to)
    {
        blocked.remove(pathKey(from, to));
    }

    void group(final String name, final int address)
    {
        if (address >= groupOf.length)
        {
            groupOf = Arrays.copyOf(groupOf, Math.max(address + 1, 2 * groupOf.length));
        }
        if (!groups.containsKey(name))
        {
            groups.put(name, groups.size());
        }
        groupOf[address] = groups.getValue(name);
    }

    void blockGroups(final String from, final String to)
    {
        blockedGroups.add(pathKey(group(from), group(to)));
    }

    void unblockGroups(final String from, final String to)
    {
        blockedGroups.remove(pathKey(group(from), group(to)));
    }

    void heal()
    {
        blocked.clear();
        blockedGroups.clear();
    }

    boolean isBlocked(final int from, final int to)
    {
        final boolean isPathBlocked = !blocked.isEmpty() && blocked.contains(pathKey(original(from), original(to)));
        final boolean isGroupBlocked =
            !blockedGroups.isEmpty() && blockedGroups.contains(pathKey(groupOf(original(from)), groupOf(original(to))));
        return isPathBlocked || isGroupBlocked;
    }

    private int group(final String name)
    {
        final int group = groups.getValue(name);
        if (group < 0)
        {
            throw new IllegalArgumentException(
                "Unknown address group \"" + name + "\". Define it with SimulatedNetwork.group first.");
        }

        return group;
    }

    private int groupOf(final int address)
    {
        return address < groupOf.length ? groupOf[address] : NO_GROUP;
    }

    private static long pathKey(final int from, final int to)
    {
        return (long)from << Integer.SIZE | to;
    }
}
