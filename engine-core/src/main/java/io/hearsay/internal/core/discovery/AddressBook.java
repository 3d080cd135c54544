package io.hearsay.internal.core.discovery;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.membership.MemberAddresses;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.MemberEntry;
import org.agrona.collections.Object2IntHashMap;

/**
 * Merges the addresses from discovery and from the member list, validates them, and applies them to the peer table. An
 * update takes time proportional to the number of addresses.
 */
public final class AddressBook
{
    /** The maximum number of newly discovered addresses that this node probes in one burst. */
    private static final int MAX_PROBE_BURST = PeerTable.MIN_PROBE_BUDGET;

    /** The number of probe intervals after which other remembered addresses are selected. */
    private static final int PROBES_PER_ROTATION = 3;

    /**
     * The time per member by which changes are batched in a large cluster. Each update rebuilds the whole list, so a
     * mass join or failure would otherwise take quadratic time.
     */
    private static final long BATCH_NS_PER_MEMBER = 100_000;

    private final CycleClock clock;
    private final Timer timer;
    private final Timer surveyTimer;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final PacketTransport transport;
    private final Members members;
    private final SilentSeeds silentSeeds;
    private final long rotationIntervalNs;
    private final AtomicReference<SeedList> discovered = new AtomicReference<>();
    private SeedList discoveryResult = SeedList.UNKNOWN;
    private long rotationNs;
    private long batchEndNs;
    private final Object2IntHashMap<String> handleByMemberAddress =
        new Object2IntHashMap<>(PacketTransport.NULL_ADDRESS);
    private List<String> formerAddresses = List.of();
    private boolean isFormerChanged;
    /** The number of addresses in the latest list for which the peer table had no space. */
    private int rejectedCount;
    private volatile SeedList latestSubmitted;
    private volatile boolean areAllApplied;

    public AddressBook(
        final Env env,
        final LocalNode localNode,
        final PeerTable peers,
        final PacketTransport transport,
        final Members members)
    {
        clock = env.clock();
        timer = env.timer(TimerId.ADDRESSES).handler(this::onCycle).poller(this::pollInput);
        surveyTimer = env.timer(TimerId.SEED_SURVEY);
        this.localNode = localNode;
        this.peers = peers;
        counters = env.counters();
        conditions = env.conditions();
        this.members = members;
        this.transport = transport;
        silentSeeds = new SilentSeeds(env, peers);
        rotationIntervalNs = PROBES_PER_ROTATION * env.settings().get(EngineOption.PROBE_INTERVAL);
    }

    /** Submits the latest result of discovery. Any thread may call this method, but calls must not overlap. */
    public void discovered(final SeedList seeds)
    {
        // Pass the address list to the engine thread only if the list has changed, or if the engine could not add some
        // of the addresses last time. This avoids the allocations of parsing the same list again.
        if (!areAllApplied || !seeds.matches(latestSubmitted))
        {
            latestSubmitted = seeds;
            discovered.set(seeds);
        }
    }

    /** Probes the addresses of the members from before a restart, until this node knows another member. */
    public void remember(final List<String> rawAddresses)
    {
        formerAddresses = rawAddresses;
        isFormerChanged = !rawAddresses.isEmpty();
    }

    /** Returns the address in a member's entry, or {@link PacketTransport#NULL_ADDRESS} if the member has left. */
    public int addressOf(final long memberId)
    {
        return handleByMemberAddress.getValue(members.entryOf(memberId).get(MemberEntry.ADDRESS));
    }

    public SilentSeeds silentSeeds()
    {
        return silentSeeds;
    }

    private void pollInput()
    {
        if (discovered.get() != null)
        {
            timer.wake();
        }
        else if (members.addresses().isChanged())
        {
            timer.arm(batchEndNs);
        }
    }

    private int onCycle()
    {
        final SeedList update = discovered.getAndSet(null);
        if (update != null)
        {
            discoveryResult = update;
            surveyTimer.wake();
        }
        final boolean isRotationDue = clock.nowNs() >= rotationNs;
        if (isRotationDue)
        {
            rotationNs = clock.nowNs() + rotationIntervalNs;
            members.addresses().rotate();
        }
        timer.arm(rotationNs);

        final boolean isChangeDue = members.addresses().isChanged() && timer.await(batchEndNs);
        if (update == null && !isChangeDue && !isFormerChanged && !(isRotationDue && rejectedCount > 0))
        {
            return 0;
        }
        isFormerChanged = false;
        if (members.registry().currentCount() > 1)
        {
            formerAddresses = List.of();
        }
        batchEndNs = clock.nowNs() +
            Math.max(0, members.registry().currentCount() - Topology.MAX_DIRECT_MEMBERS) * BATCH_NS_PER_MEMBER;
        final List<String> seeds = discoveryResult.addresses();
        final MemberAddresses.Selection selection = members.addresses().select(seeds);
        List<String> all = seeds;
        int configuredCount = seeds.size();
        if (!selection.expected().isEmpty())
        {
            final Set<String> distinct = new LinkedHashSet<>(seeds);
            configuredCount = distinct.size();
            distinct.addAll(selection.expected());
            all = new ArrayList<>(distinct);
        }
        int changes = apply(all, configuredCount, selection);
        if (rejectedCount > 0)
        {
            // The addresses of the previous list are released only at the end of an update, so there may be space now.
            peers.evictIdlePeers(clock.nowNs());
            changes += apply(all, configuredCount, selection);
            counters.add(CounterDescriptor.REJECTED_OVER_LIMIT, rejectedCount);
        }
        return changes;
    }

    /**
     * Updates the peer table to match an address list, and returns the number of addresses added or removed.
     * <p>
     * Addresses are probed in the order in which they are added. If the list is long, each node starts at a list index
     * derived from its node ID, so that the nodes do not all probe the same addresses first.
     *
     * @param configuredCount the number of addresses at the start of the list that come from discovery.
     */
    private int apply(
        final List<String> rawAddresses, final int configuredCount, final MemberAddresses.Selection selection)
    {
        int changes = 0;
        int unusableCount = 0;
        final int count = rawAddresses.size();
        final int start = count <= MAX_PROBE_BURST ? 0 : (int)Long.remainderUnsigned(localNode.id(), count);
        peers.discovery().beginUpdate(count);
        areAllApplied = true;
        rejectedCount = 0;
        handleByMemberAddress.clear();
        final Set<String> advertised = new HashSet<>(selection.expected());
        final Set<String> known = members.addresses().all();
        final Set<String> listed = new HashSet<>();
        final Set<String> vacated = members.vacatedAddresses();
        for (int i = 0; i < count; i++)
        {
            final int index = i < count - start ? start + i : start + i - count;
            final String raw = rawAddresses.get(index);
            final int address = transport.resolve(raw);
            if (address == PacketTransport.NULL_ADDRESS)
            {
                areAllApplied = false;
                report(raw);
                unusableCount += index < configuredCount ? 1 : 0;
                continue;
            }

            changes += peers.isDiscovered(address) ? 0 : 1;
            if (!peers.discovery().discover(address))
            {
                areAllApplied = false;
                rejectedCount++;
                continue;
            }
            if (index < configuredCount)
            {
                peers.discovery().markConfigured(address);
                silentSeeds.onListed(address, members.isLiveAt(raw), vacated.contains(raw));
            }
            if (advertised.contains(raw))
            {
                handleByMemberAddress.put(raw, address);
            }
            if (known.contains(raw) && index < configuredCount)
            {
                listed.add(raw);
            }
        }

        silentSeeds.onListApplied();
        final int unknownCount = discoveryResult.unknownCount() + unusableCount + rejectedCount;
        members.onDiscovery(listed, discoveryResult.isComplete() && unknownCount == 0 && !discoveryResult.hasLeases());
        selection.remembered().forEach(this::remember);
        formerAddresses.forEach(this::remember);
        return changes + peers.discovery().endUpdate(discoveryResult, unusableCount);
    }

    private void remember(final String raw)
    {
        final int address = transport.resolve(raw);
        if (address != PacketTransport.NULL_ADDRESS)
        {
            peers.discovery().remember(address);
        }
    }

    private void report(final String raw)
    {
        final String text = String.valueOf(raw);
        conditions.onError(new Warning(Warning.Code.DISCOVERY_FAILED,
            "Ignoring invalid discovery address \"" + text + "\": " + transport.rejectionReason(raw) + ".")
            .about(text));
    }
}
