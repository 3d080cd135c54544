package io.hearsay.system.catalog;

import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;

import static io.hearsay.test.TestCluster.ANY;

/** The paths that a fault affects. The target is the first node, which is the oldest member and the only seed. */
enum Place
{
    /** All paths to the target. */
    IN,
    /** All paths from the target. */
    OUT,
    /** The target itself, or all its paths in both directions. */
    MEMBER,
    /** The path from the second node to the target. */
    LINK_IN,
    /** The path from the target to the second node. */
    LINK_OUT,
    /** Both paths between the target and the second node. */
    LINK,
    /** All paths between two halves of the cluster, which can both reach the last node. */
    BRIDGE;

    /** Passes the sender and the receiver of each affected path to an action. */
    void forEachPath(final List<String> names, final BiConsumer<String, String> action)
    {
        final List<String> near = names.subList(0, this == BRIDGE ? names.size() / 2 : 1);
        final List<String> far = isOnMember() ? List.of(ANY) : names.subList(near.size(), farEnd(names));
        for (final String first : near)
        {
            for (final String second : far)
            {
                if (this != IN && this != LINK_IN)
                {
                    action.accept(first, second);
                }
                if (this != OUT && this != LINK_OUT)
                {
                    action.accept(second, first);
                }
            }
        }
    }

    /** Returns true if the target is faulty. If only links are faulty, all members count as healthy. */
    boolean isOnMember()
    {
        return this == IN || this == OUT || this == MEMBER;
    }

    /** Returns the members that a report about the fault may name. */
    List<String> suspects(final List<String> names)
    {
        return names.subList(0, isOnMember() ? 1 : farEnd(names));
    }

    /** Returns how many affected paths a round trip can take. */
    int directionCount()
    {
        return this == MEMBER || this == LINK || this == BRIDGE ? 2 : 1;
    }

    @Override
    public String toString()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private int farEnd(final List<String> names)
    {
        return this == BRIDGE ? names.size() - 1 : 2;
    }
}
