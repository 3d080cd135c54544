package io.hearsay.internal.core.spi;

import java.util.Arrays;
import java.util.List;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The combined result of the discovery sources.
 *
 * @param addresses the addresses as <code>host:port</code>, which the engine has yet to validate.
 * @param listsLocalNode is true if the sources also list this node's advertised address, which is omitted from the
 *     addresses.
 * @param vacantCount the number of listed host names without an address that do not exist, according to a DNS server.
 * @param unknownCount the number of other entries without an address: invalid lines, and host names or whole sources
 *     whose lookup has never succeeded. It is at least 1 if there are sources, but they list nothing.
 * @param isComplete is true if the latest lookup of every source and host name has succeeded.
 * @param hasLeases is true if a source drops the nodes that it no longer hears from, which does not show that they
 *     have gone.
 */
@NullMarked
public record SeedList(
    List<String> addresses,
    boolean listsLocalNode,
    int vacantCount,
    int unknownCount,
    boolean isComplete,
    boolean hasLeases)
{
    /** Stands for the result until discovery has returned one. */
    public static final SeedList UNKNOWN = new SeedList(List.of(), false, 0, 1, false);

    public SeedList(
        final List<String> addresses,
        final boolean listsLocalNode,
        final int vacantCount,
        final int unknownCount,
        final boolean isComplete)
    {
        this(addresses, listsLocalNode, vacantCount, unknownCount, isComplete, false);
    }

    /** Replaces the generated <code>equals</code>, which is slow to link and leaks the class loader on JDK 17. */
    public boolean matches(final @Nullable SeedList other)
    {
        return other != null && addresses.equals(other.addresses) && listsLocalNode == other.listsLocalNode &&
            vacantCount == other.vacantCount && unknownCount == other.unknownCount && isComplete == other.isComplete &&
            hasLeases == other.hasLeases;
    }

    /** Returns a complete list. */
    public static SeedList of(final String... addresses)
    {
        return new SeedList(Arrays.asList(addresses), false, 0, 0, true);
    }
}
