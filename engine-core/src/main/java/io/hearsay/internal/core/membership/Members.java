package io.hearsay.internal.core.membership;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.replication.TablePublisher;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.core.table.TableStore;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * Maintains the list of cluster members. The list is built from the replicated table, in which each member publishes an
 * entry that describes itself. That entry is the first message that the member publishes.
 * <p>
 * Each node decides independently which members are alive. If a node wrongly declares a member failed, the mistake does
 * not spread to other nodes, and is corrected when the member responds again.
 */
public final class Members
{
    /**
     * How long a member may be absent before its entry is removed from the replicated table. A member that returns
     * after a longer partition publishes its entry again.
     */
    private static final long EXPIRY_NS = 3_600_000_000_000L;

    private static final long CHECK_INTERVAL_NS = CycleClock.MS_NS;
    private static final int MEMBERS_PER_CHECK = 4;
    private static final int MAX_UNREACHABLE = 8;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final TableStore table;
    private final SenderKeys keys;
    private final EngineCounters counters;
    private final SharedOptions sharedOptions;
    private final PacketTransport transport;
    private final MemberAnnouncer announcer;
    private final Listener listener;
    private final CounterTable memberRows;
    private final long peerTimeoutNs;
    private final AtomicReference<MemberEntry> described = new AtomicReference<>();
    private final Long2ObjectHashMap<Member> memberById = new Long2ObjectHashMap<>();
    private final ArrayList<Member> members = new ArrayList<>();
    /** Members whose liveness is checked in the next duty cycle, without waiting for the periodic scan. */
    private final ArrayDeque<Member> urgent = new ArrayDeque<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1_024);

    private long checkNs;
    private int next;
    private int presentCount;
    private boolean areAddressesChanged;
    private boolean isReachabilityChanged;

    public Members(
        final CycleClock clock,
        final LocalNode localNode,
        final PeerTable peers,
        final TableStore table,
        final SenderKeys keys,
        final Settings settings,
        final EngineCounters counters,
        final ErrorHandler errorHandler,
        final PacketTransport transport,
        final TablePublisher tablePublisher,
        final MemberEntry self,
        final Listener listener)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.peers = peers;
        this.table = table;
        this.keys = keys;
        this.counters = counters;
        this.sharedOptions = new SharedOptions(settings, errorHandler);
        this.transport = transport;
        this.listener = listener;
        memberRows = counters.table(CounterScope.MEMBER);
        peerTimeoutNs = settings.get(EngineOption.PEER_TIMEOUT);
        announcer = new MemberAnnouncer(clock, localNode, tablePublisher, sharedOptions.addTo(self));
        table.onMembers(this::onEntry);
        peers.failureListener(this::onFailed);
    }

    /** Replaces the entry that describes this node, effective in the next duty cycle. Any thread may call this. */
    public void describe(final MemberEntry entry)
    {
        described.set(entry);
    }

    long[] presentIds()
    {
        return members.stream().filter(member -> member.isPresent).mapToLong(member -> member.id).toArray();
    }

    boolean isPresent(final long id)
    {
        final Member member = memberById.get(id);
        return member != null && member.isPresent;
    }

    /**
     * Returns the name and other attributes of the member with the given node ID, or {@link MemberEntry#UNKNOWN} if
     * they are not known.
     */
    MemberEntry entryOf(final long id)
    {
        final Member member = memberById.get(id);
        return member != null ? member.entry : id == localNode.id() ? announcer.entry() : MemberEntry.UNKNOWN;
    }

    long lastSeenNs(final long id)
    {
        final Member member = memberById.get(id);
        return member == null ? 0 : member.lastSeenNs;
    }

    /** Returns the name and address of a peer for use in a log message. */
    public String describe(final Peer peer)
    {
        final String name = entryOf(peer.id()).get(MemberEntry.NAME);
        final String address = transport.describe(peer.address());
        return name.isEmpty() || name.equals(address) ? address : name + " at " + address;
    }

    /**
     * Returns the addresses that the other members advertise for themselves, or null if nothing changed since the last
     * call. A member is omitted if it has left, or if this node already reaches it at a different address.
     */
    List<String> changedAddresses()
    {
        if (!areAddressesChanged)
        {
            return null;
        }

        areAddressesChanged = false;
        final List<String> addresses = new ArrayList<>();
        for (final Member member : members)
        {
            final Peer peer = peers.find(member.id);
            final boolean isLiveAtOtherAddress = peer != null && peers.isLive(peer) && !isAt(peer, member.address);
            if (member.id != localNode.id() && !member.address.isEmpty() && !hasLeft(member, null) &&
                !isLiveAtOtherAddress)
            {
                addresses.add(member.address);
            }
        }
        return addresses;
    }

    /** Schedules a rebuild of the list of member addresses to contact. Called when the trust list changes. */
    void onTrustChanged()
    {
        areAddressesChanged = true;
    }

    private boolean isAt(final Peer peer, final String address)
    {
        return address.equals(transport.describe(peer.address()));
    }

    /** Queues this node's member entry for broadcast if the entry or the node ID changed. Returns true if queued. */
    public boolean announce()
    {
        final MemberEntry entry = described.get() == null ? null : described.getAndSet(null);
        if (entry != null)
        {
            announcer.replace(sharedOptions.addTo(entry));
            // The table entry that describes this node was just replaced. The new entry must again list the members
            // that this node cannot reach.
            isReachabilityChanged = true;
        }
        return announcer.announce(buffer);
    }

    public void onCycle()
    {
        for (int i = urgent.size(); i > 0; i--)
        {
            final Member member = urgent.poll();
            if (memberById.get(member.id) == member)
            {
                check(member);
            }
        }
        if (clock.nowNs() - checkNs < CHECK_INTERVAL_NS)
        {
            return;
        }

        checkNs = clock.nowNs();
        if (isReachabilityChanged)
        {
            isReachabilityChanged = false;
            updateUnreachable();
        }
        for (int i = Math.min(MEMBERS_PER_CHECK, members.size()); i > 0; i--)
        {
            next = next + 1 < members.size() ? next + 1 : 0;
            check(members.get(next));
        }
    }

    /**
     * Publishes the list of members that this node cannot reach as part of its membership information. The list helps
     * operators find network partitions.
     */
    private void updateUnreachable()
    {
        final String unreachable = members.stream()
            .filter(member -> member.wasPresent && !member.isPresent && !member.isRemoved && !hasLeft(member, null))
            .map(member -> member.entry.get(MemberEntry.NAME))
            .sorted().limit(MAX_UNREACHABLE).collect(Collectors.joining(","));
        if (!unreachable.equals(announcer.entry().get(MemberEntry.UNREACHABLE)))
        {
            announcer.replace(announcer.entry().with(MemberEntry.UNREACHABLE, unreachable));
        }
    }

    /**
     * Writes a member's departure or removal to the local copy of the replicated table. No broadcast is needed, because
     * every node that observes the same event writes an identical entry with the same version.
     */
    private void storeLocally(final long id, final int length, final long version)
    {
        table.storeUnpublished(buffer, length, version, id, clock.nowUs());
    }

    /** Handles a member entry that was just stored in the table, or that the table already contained at startup. */
    private boolean onEntry(final DirectBuffer source, final int offset, final int length)
    {
        final long id = MemberEntry.nodeId(source, offset);
        final Member known = memberById.get(id);
        if (EntryFlyweight.isRemoved(source, offset))
        {
            // Republish the local member entry if other nodes removed it during a long partition.
            announcer.onEntryRemoved(id);
            if (known != null)
            {
                known.isRemoved = true;
                known.version = EntryFlyweight.version(source, offset);
            }
            return true;
        }

        final int keyEnd = EntryFlyweight.keyEnd(source, offset);
        final MemberEntry entry = MemberEntry.read(source, offset + keyEnd, length - keyEnd);
        final Member member = known == null ? add(id) : known;
        areAddressesChanged |= member.entry == null || !member.address.equals(entry.get(MemberEntry.ADDRESS));
        member.isRemoved = false;
        member.version = EntryFlyweight.version(source, offset);
        member.isChanged |= member.entry == null || entry.isUpdateOf(member.entry);
        if (member.entry != null && entry.get(MemberEntry.LEFT).isEmpty() == member.hasLeft())
        {
            isReachabilityChanged = true;
            areAddressesChanged = true;
        }
        member.entry = entry;
        member.isLeft = !entry.get(MemberEntry.LEFT).isEmpty();
        member.address = entry.get(MemberEntry.ADDRESS);
        member.unreachableCount = entry.unreachable().size();
        // If a new member reuses an old member's address, check first whether the old member is still alive. Clients
        // then see the old member leave before the new member joins.
        if (known == null)
        {
            members.stream().filter(old -> old.isPresent && old.address.equals(member.address)).forEach(urgent::add);
        }
        urgent.add(member);
        return true;
    }

    private Member add(final long id)
    {
        final Member member = new Member(id, Math.max(clock.nowNs(), CycleClock.START_NS));
        memberById.put(id, member);
        members.add(member);
        return member;
    }

    /**
     * Reports a failure immediately, because receipts no longer wait for the node. The periodic scan would miss a node
     * that recovers before its turn.
     */
    private void onFailed(final long id)
    {
        final Member member = memberById.get(id);
        if (member != null && member.isPresent)
        {
            notifyListener(member, false, null);
            urgent.add(member);
        }
        else
        {
            // Clients may know the node from its messages.
            listener.onEvent(id, member != null && hasLeft(member, null) ?
                DeliveryDescriptor.MEMBER_LEFT : DeliveryDescriptor.MEMBER_FAILED);
        }
    }

    private void check(final Member member)
    {
        final Peer peer = peers.find(member.id);
        final boolean isPresent = member.id == localNode.id() || isAlive(member, peer);
        if (isPresent)
        {
            member.presentNs = clock.nowNs();
        }
        if (isPresent != member.isPresent || isPresent && member.isChanged)
        {
            notifyListener(member, isPresent, peer);
        }

        final boolean isAbsent = !isPresent && !member.isPresent;
        if (isAbsent && member.isRemoved)
        {
            remove(member);
            return;
        }
        if (isAbsent && (clock.nowNs() - member.presentNs >= EXPIRY_NS || isPreviousIncarnation(member)))
        {
            storeLocally(
                member.id, MemberEntry.putKey(buffer, 0, member.id, EntryFlyweight.REMOVED), member.version + 1);
        }
        else if (peer != null && peer.hasDeparted() && !member.hasLeft())
        {
            // Record in the member's table entry that it left gracefully, so that nodes that join later do not report
            // it as failed.
            storeLocally(
                member.id, member.entry.with(MemberEntry.LEFT, "1").put(buffer, 0, member.id), member.version + 1);
        }
        writeStatus(member, peer);
        // Update the member count last, so that a monitoring tool finds a status row for every counted member.
        counters.set(CounterDescriptor.MEMBERS, presentCount);
    }

    /** Returns true if the trust list admits the member, or if no trust list is in use. */
    private boolean isAdmitted(final Member member)
    {
        return keys == null || keys.isAdmitted(member.id);
    }

    /** Returns true if a member has announced its departure, is marked as left, or is not on the trust list. */
    private boolean hasLeft(final Member member, final Peer peer)
    {
        return member.hasLeft() || peer != null && peer.hasDeparted() || !isAdmitted(member);
    }

    private boolean isAlive(final Member member, final Peer peer)
    {
        return isAdmitted(member) && peer != null && peers.isLive(peer);
    }

    /** Returns true if a member has this node's address and is therefore a previous incarnation of this node. */
    private boolean isPreviousIncarnation(final Member member)
    {
        return !member.address.isEmpty() && member.address.equals(announcer.entry().get(MemberEntry.ADDRESS));
    }

    private void notifyListener(final Member member, final boolean isPresent, final Peer peer)
    {
        final int event = !isPresent ?
            (hasLeft(member, peer) ? DeliveryDescriptor.MEMBER_LEFT : DeliveryDescriptor.MEMBER_FAILED) :
            member.isPresent ? DeliveryDescriptor.MEMBER_UPDATED : DeliveryDescriptor.MEMBER_JOINED;
        if (isPresent != member.isPresent)
        {
            presentCount += isPresent ? 1 : -1;
            areAddressesChanged = true;
            isReachabilityChanged = true;
            member.isPresent = isPresent;
            member.wasPresent = true;
        }
        member.isChanged = false;
        compareOptions(member);
        listener.onEvent(member.id, event);
    }

    /**
     * Logs an error if a member and this node differ in options that must be the same throughout the cluster. The error
     * is logged only once per member.
     */
    private void compareOptions(final Member member)
    {
        if (member.isCompared || member.id == localNode.id())
        {
            return;
        }

        member.isCompared = true;
        sharedOptions.reportDifferences(announcer.entry(), member.entry);
    }

    private void writeStatus(final Member member, final Peer peer)
    {
        // A member is listed as present only while receipts wait for it. Until first contact, it is not listed at all.
        final boolean isExpected = peers.expected().contains(member.id);
        final boolean isAwaited = !member.wasPresent && clock.nowNs() - member.presentNs < peerTimeoutNs;
        if (member.row == CounterTable.NO_ROW)
        {
            member.row =
                isAwaited && !isExpected && !hasLeft(member, peer) ? CounterTable.NO_ROW : memberRows.firstFree();
            if (member.row == CounterTable.NO_ROW)
            {
                return;
            }
            memberRows.allocate(member.row, member.entry.get(MemberEntry.NAME));
        }

        member.lastSeenNs =
            member.id == localNode.id() ? clock.nowNs() : peer == null ? member.lastSeenNs : peer.lastSeenNs();
        final long sinceLastSeenNs = clock.nowNs() - member.lastSeenNs;
        final boolean isSuspect = sinceLastSeenNs >= peerTimeoutNs / 2 + peerTimeoutNs / 10;
        final boolean hasLeft = !member.isPresent && hasLeft(member, peer);
        memberRows.begin(member.row, member.id);
        memberRows.set(member.row, CounterDescriptor.MEMBER_STATE,
            hasLeft ? MemberEntry.STATE_LEFT : !member.isPresent && !isExpected ? MemberEntry.STATE_FAILED :
                isSuspect ? MemberEntry.STATE_SUSPECT : MemberEntry.STATE_ALIVE);
        memberRows.set(member.row, CounterDescriptor.MEMBER_LAST_SEEN,
            member.lastSeenNs == 0 ? 0 : clock.nowMs() - sinceLastSeenNs / CycleClock.MS_NS);
        memberRows.set(member.row, CounterDescriptor.MEMBER_UNREACHABLE_MEMBERS, member.unreachableCount);
        memberRows.end(member.row);
    }

    private void remove(final Member member)
    {
        isReachabilityChanged = true;
        areAddressesChanged = true;
        memberRows.free(member.row);
        memberById.remove(member.id);
        members.remove(member);
    }

    /** Receives membership changes. The event codes are defined in {@link DeliveryDescriptor}. */
    @FunctionalInterface
    public interface Listener
    {
        void onEvent(long nodeId, int event);
    }

    /** The state that this node keeps about one cluster member that is listed in the replicated table. */
    private static final class Member
    {
        private final long id;
        private MemberEntry entry;
        private String address;
        private long version;
        /** True if the last event delivered to clients reported this member as alive. */
        private boolean isPresent;
        private boolean wasPresent;
        private boolean isChanged;
        private boolean isLeft;
        private boolean isRemoved;
        private boolean isCompared;
        private long lastSeenNs;
        private int unreachableCount;
        /**
         * The time at which this node last considered the member alive. The initial value is the time at which this
         * node learned of the member.
         */
        private long presentNs;
        private int row = CounterTable.NO_ROW;

        private Member(final long id, final long nowNs)
        {
            this.id = id;
            presentNs = nowNs;
        }

        private boolean hasLeft()
        {
            return isLeft;
        }
    }
}
