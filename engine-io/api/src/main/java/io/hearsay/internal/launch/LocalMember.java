package io.hearsay.internal.launch;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.MemberTags;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.net.AddressLiteral;

/** Keeps this node's member entry and seed list up to date as discovery results arrive. Thread-safe. */
final class LocalMember
{
    private final Host.Endpoint port;
    private final Consumer<MemberEntry> entryListener;
    private final Consumer<SeedList> seedListener;
    private final boolean isNamedByAddress;
    private MemberEntry entry;
    private DiscoveryRefresh.Result discovered;

    /**
     * Creates the state that describes this node as a cluster member.
     *
     * @param entry the initial description of this node. The node's address is filled in later, and also serves as the
     *     node's name if the entry has no name.
     */
    LocalMember(
        final MemberEntry entry,
        final Host.Endpoint port,
        final Consumer<MemberEntry> entryListener,
        final Consumer<SeedList> seedListener)
    {
        this.entry = entry;
        this.port = port;
        this.entryListener = entryListener;
        this.seedListener = seedListener;
        isNamedByAddress = entry.get(MemberEntry.NAME).isEmpty();
    }

    /** Selects the address to advertise again, and returns it. */
    synchronized String address()
    {
        recheckAddress();
        return discovered == null ? port.advertisedAddress().apply(List.of()) : entry.get(MemberEntry.ADDRESS);
    }

    synchronized void tags(final Map<String, String> tags)
    {
        entry = entry.with(MemberEntry.TAGS, MemberTags.encode(tags));
        entryListener.accept(entry);
    }

    /** Announces that an engine without an owner is degraded, or has recovered. Peers see its other states. */
    synchronized void isDegraded(final boolean isDegraded)
    {
        final String state = isDegraded ? NodeState.DEGRADED.label() : "";
        if (!state.equals(entry.get(MemberEntry.STATE)))
        {
            entry = entry.with(MemberEntry.STATE, state);
            entryListener.accept(entry);
        }
    }

    synchronized void onDiscovery(final DiscoveryRefresh.Result result)
    {
        discovered = result;
        updateAddress();
        submitSeeds();
    }

    /** Selects the address to advertise again, because the machine's addresses and routes can change at any time. */
    synchronized void recheckAddress()
    {
        if (discovered != null && updateAddress())
        {
            submitSeeds();
        }
    }

    /**
     * Passes the seed list to the engine without this node's advertised addresses. The engine also recognizes a local
     * address when it receives a probe that it sent there, but NAT may not route that probe back.
     */
    private void submitSeeds()
    {
        final List<InetSocketAddress> own =
            Stream.concat(Stream.of(entry.get(MemberEntry.ADDRESS)), discovered.advertised().stream())
            .map(LocalMember::parse).filter(Objects::nonNull).toList();
        final SeedList all = discovered.seeds();
        final List<String> others = all.addresses().stream().filter(seed -> !own.contains(parse(seed))).toList();
        final boolean listsLocalNode = others.size() < all.addresses().size();
        seedListener.accept(
            new SeedList(
                others, listsLocalNode, all.vacantCount(), all.unknownCount(), all.isComplete(), all.hasLeases()));
    }

    /** Returns true if the address has changed. */
    private boolean updateAddress()
    {
        final String address = selectAddress();
        if (address.equals(entry.get(MemberEntry.ADDRESS)))
        {
            return false;
        }

        entry = entry.with(MemberEntry.ADDRESS, address);
        if (isNamedByAddress)
        {
            entry = entry.with(MemberEntry.NAME, address);
        }
        entryListener.accept(entry);
        return true;
    }

    private String selectAddress()
    {
        // The transport depends on this selection to notice a change, even if another address is advertised.
        final String local = port.advertisedAddress().apply(discovered.seeds().addresses());
        final List<String> advertised = discovered.advertised();
        if (advertised.isEmpty())
        {
            return local;
        }

        final List<String> external = advertised.stream().filter(address -> !isLoopback(address)).toList();
        final String current = entry.get(MemberEntry.ADDRESS);
        // Keep the current advertised address if the lookup still returns it. DNS servers rotate their records, so
        // always taking the first record would keep changing the address.
        if (external.contains(current))
        {
            return current;
        }
        return AddressLiteral.format(parse((external.isEmpty() ? advertised : external).get(0)));
    }

    private static boolean isLoopback(final String address)
    {
        final InetSocketAddress parsed = parse(address);
        return parsed != null && parsed.getAddress().isLoopbackAddress();
    }

    private static InetSocketAddress parse(final String address)
    {
        return AddressLiteral.parse(address, 1);
    }
}
