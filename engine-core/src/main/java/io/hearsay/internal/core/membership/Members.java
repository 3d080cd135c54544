package io.hearsay.internal.core.membership;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.MemberRing;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.publish.Outbox;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.MemberEntry;

/**
 * Maintains the list of cluster members from their records and the verdicts of the failure detector.
 * <p>
 * Each node decides independently which members are alive. If a node wrongly declares a member failed, the mistake does
 * not spread to other nodes, and is corrected when the member responds again.
 */
public final class Members
{
    /** How long an absent member remains in the published list. */
    static final long LISTED_NS = 3_600_000_000_000L;

    /** The number of current members beyond which only the records of live peers are added. */
    static final int MAX_CURRENT_MEMBERS = 4_096;

    private static final long CHECK_INTERVAL_NS = CycleClock.MS_NS;
    private static final long MIN_IDLE_INTERVAL_NS = 50 * CycleClock.MS_NS;
    private static final int MEMBERS_PER_CHECK = 4;

    /** The number of intervals whose checks one cycle makes up for after a sleep. */
    private static final int MAX_INTERVALS = 16;
    private static final int MAX_UNREACHABLE = 8;
    private static final long UNREACHABLE_PERIOD_PER_PEER_NS = 10 * CycleClock.MS_NS;
    private static final long UNREACHABLE_TURN_NS = 500 * CycleClock.MS_NS;

    /** A node that misses a departure can consider the member live for up to four peer timeouts under local pauses. */
    private static final int TIMEOUTS_TO_DISPROVE_DEPARTURE = 5;

    /** Keeps the description within {@link MemberEntry#MAX_LENGTH}, whatever names other members have chosen. */
    private static final int MAX_UNREACHABLE_LENGTH = 400;

    private final CycleClock clock;
    private final Timer announcementTimer;
    private final Timer timer;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final SecurityPolicy security;
    private final EngineCounters counters;
    private final SharedOptions sharedOptions;
    private final MemberConflicts conflicts;
    private final PacketTransport transport;

    /** Is null if the node has no journal. */
    private final MessageJournal journal;
    private final MemberAnnouncer announcer;
    private final MemberList list;
    private final MemberRegistry registry = new MemberRegistry();
    private final MemberAddresses addresses;
    private final MemberRows rows;
    private final long peerTimeoutNs;
    private final AtomicReference<MemberEntry> described = new AtomicReference<>();

    /** The member that most recently joined at each address, for as long as it is present. */
    private final Map<String, KnownMember> presentByAddress = new HashMap<>();

    /** Members whose liveness is checked in the next duty cycle, without waiting for the periodic scan. */
    private final ArrayDeque<KnownMember> urgent = new ArrayDeque<>();
    private long checkNs;
    private long recordsDueNs = CycleClock.NEVER;
    private long unreachableUpdatedNs;
    private int next;
    private int presentCount;
    private long recoveryCount;
    private long firstRecordCount;
    private boolean isReachabilityChanged;

    /** The number of checks until every member has been checked since the latest change. */
    private int uncheckedCount;

    public Members(
        final Env env,
        final LocalNode localNode,
        final PeerTable peers,
        final SecurityPolicy security,
        final PacketTransport transport,
        final Outbox outbox,
        final MessageStore store,
        final MemberEntry self)
    {
        clock = env.clock();
        timer = env.timer(TimerId.MEMBER_CHECK).handler(this::checkMembers);
        announcementTimer = env.timer(TimerId.ANNOUNCEMENT).handler(this::announce).poller(this::pollDescription);
        this.localNode = localNode;
        this.peers = peers;
        this.security = security;
        counters = env.counters();
        this.sharedOptions = new SharedOptions(env.settings(), env.errorHandler());
        conflicts = new MemberConflicts(env);
        this.transport = transport;
        journal = store.journal();
        list = new MemberList(env, localNode, store, peers, this);
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
        rows = new MemberRows(env, registry, peerTimeoutNs);
        addresses = new MemberAddresses(
            localNode, peers, transport, registry, this::hasLeft, env.settings().getInt(EngineOption.MAX_PEERS));
        announcer = new MemberAnnouncer(env, localNode, outbox, security, sharedOptions.addTo(self));
        peers.failureListener(this::onFailed);
        peers.departureListener(this::onDeparted);
    }

    /** Returns a number that changes with the records of the current members. */
    public long digest()
    {
        return registry.digest();
    }

    /** Returns the number of members whose first record has arrived. */
    public long firstRecordCount()
    {
        return firstRecordCount;
    }

    /** Returns the encoded entries of the known members by node ID, with the current members last. */
    public Map<Long, byte[]> descriptions()
    {
        return registry.descriptions();
    }

    /** Replaces the entry that describes this node, effective in the next duty cycle. Any thread may call this. */
    public void describe(final MemberEntry entry)
    {
        described.set(entry);
    }

    public MemberList list()
    {
        return list;
    }

    EndpointRegistry endpoints()
    {
        return announcer;
    }

    public boolean hasEndpoints()
    {
        return announcer.hasEndpoints();
    }

    public MemberRegistry registry()
    {
        return registry;
    }

    public MemberAddresses addresses()
    {
        return addresses;
    }

    /** Returns the number of times that a failed member has become live again. */
    long recoveryCount()
    {
        return recoveryCount;
    }

    /** Returns the descriptions of all known members, including former members. */
    public List<MemberEntry> entries()
    {
        return registry.all().stream().map(KnownMember::entry).toList();
    }

    /** Returns the description of a member, or {@link MemberEntry#UNKNOWN}. */
    public MemberEntry entryOf(final long id)
    {
        final KnownMember member = registry.find(id);
        return member != null ? member.entry() : id == localNode.id() ? announcer.entry() : MemberEntry.UNKNOWN;
    }

    /** Returns an entry for a node whose record has not arrived: the one from before a restart, or its identity. */
    MemberEntry placeholderOf(final long id)
    {
        final String identity = security.identity(id);
        final MemberEntry remembered = MemberEntry.read(journal == null ? null : journal.rememberedMember(id));
        if (remembered != MemberEntry.UNKNOWN)
        {
            // The node may be long gone, and listed only as the sender of old messages, so it must get no requests.
            return remembered.with(MemberEntry.ENDPOINTS, "");
        }
        return identity == null ? MemberEntry.UNKNOWN : MemberEntry.UNKNOWN.with(MemberEntry.IDENTITY, identity);
    }

    /** Returns the name and address of a member for the log. */
    public String describe(final long nodeId)
    {
        final Peer peer = peers.find(nodeId);
        final String name = entryOf(nodeId).name();
        final String address = peer == null ? Long.toHexString(nodeId) : transport.describe(peer.address());
        return name.isEmpty() ? address : peer == null || name.equals(address) ? name : name + " at " + address;
    }

    private void pollDescription()
    {
        if (described.get() != null)
        {
            announcementTimer.wake();
        }
    }

    /** Publishes this node's record if the description or the node ID has changed. */
    private int announce()
    {
        final MemberEntry entry = described.getAndSet(null);
        if (entry != null)
        {
            announcer.replace(sharedOptions.addTo(entry));
            isReachabilityChanged = true; // The new entry does not list the unreachable members yet.
        }
        if (announcer.announce())
        {
            merge(localNode.id(), announcer.version(), announcer.description(), 0, false);
        }
        if (!localNode.origin().isPublisherListed() && !list.introduce(localNode.origin(), Origin.NONE))
        {
            announcementTimer.retry();
            return 0;
        }
        return announcer.flush();
    }

    /** Stops announcing changes and reporting departures, because this node is shutting down. */
    public void onLeaving()
    {
        announcer.onLeaving();
        list.onLeaving();
    }

    /** Publishes this node's record again, because its certificate or its CRLs have changed. */
    public void announceAgain()
    {
        announcer.replace(announcer.entry());
    }

    /**
     * Merges a record that a peer has sent.
     *
     * @param absenceNs the time since the member was last known to be live.
     * @return false if the record is forged or there are too many members.
     */
    public boolean onRecord(
        final long id, final long version, final byte[] description, final long absenceNs, final boolean hasLeft)
    {
        final KnownMember known = registry.find(id);
        if (id == localNode.id())
        {
            final boolean isForged = known != null && (version > known.version() ||
                version == known.version() && !Arrays.equals(description, known.description()));
            if (isForged)
            {
                announcer.refute(version);
            }
            return !isForged;
        }
        final boolean isFull = hasLeft || absenceNs >= peerTimeoutNs ?
            registry.formerCount() >= MemberRegistry.MAX_FORMER_MEMBERS :
            registry.currentCount() >= MAX_CURRENT_MEMBERS;
        if (known == null && isFull && !isLive(id))
        {
            return false;
        }

        merge(id, version, description, absenceNs, hasLeft);
        compareVerdicts(peers.find(id), hasLeft || absenceNs >= peerTimeoutNs, absenceNs);
        final KnownMember member = registry.find(id);
        if (absenceNs == 0 && !hasLeft(member) && !member.wasPresent() && peers.find(id) == null)
        {
            conflicts.onLiveElsewhere(member, announcer.entry().get(MemberEntry.ADDRESS));
        }
        return true;
    }

    /** Checks a peer soon if another node's record of that peer contradicts the local verdict. */
    private void compareVerdicts(final Peer peer, final boolean isAbsent, final long absenceNs)
    {
        if (peer != null && isAbsent)
        {
            peers.detector().suspect(peer, clock.nowNs());
        }
        else if (peer != null && absenceNs == 0 && !peer.hasDeparted())
        {
            peers.detector().onSeenElsewhere(peer);
        }
    }

    private void merge(
        final long id, final long version, final byte[] description, final long absenceNs, final boolean hasLeft)
    {
        final long aliveNs = clock.nowNs() - absenceNs;
        final KnownMember known = registry.find(id);
        final KnownMember member = known == null ? registry.add(id, clock.nowNs(), aliveNs) : known;
        final String previousAddress = member.address();
        firstRecordCount += member.version() == 0 ? 1 : 0;
        final boolean wasListedWithoutRecord = member.wasPresent() && !member.hasRecord();
        if (registry.merge(member, version, description))
        {
            if (wasListedWithoutRecord)
            {
                sharedOptions.reportDifferences(announcer.entry(), member.entry());
            }
            rows.onDescriptionChanged(member);
            if (!member.address().equals(previousAddress))
            {
                onAddressChanged(member, previousAddress);
            }
            urgent.add(member);
        }
        member.onAlive(aliveNs);
        if (hasLeft)
        {
            markLeft(member);
        }
        classify(member);
        timer.wake();
    }

    private void onAddressChanged(final KnownMember member, final String previousAddress)
    {
        addresses.onChange();

        // Check first whether a previous member at the address is still alive, so that clients see that member leave
        // before its successor joins.
        final KnownMember predecessor = presentByAddress.get(member.address());
        if (predecessor != null)
        {
            urgent.add(predecessor);
        }
        if (presentByAddress.remove(previousAddress, member))
        {
            presentByAddress.put(member.address(), member);
        }
    }

    /** Lists the live peers whose records are overdue, because they receive every broadcast and count in receipts. */
    private void listPeersWithoutRecord()
    {
        recordsDueNs = CycleClock.NEVER;
        for (int i = 0; i < peers.candidateCount(); i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer == null || !peers.isLive(peer) || registry.find(peer.id()) != null)
            {
                continue;
            }

            final long dueNs = peer.liveSinceNs() + peerTimeoutNs / 2;
            if (clock.nowNs() >= dueNs)
            {
                final KnownMember member = registry.add(peer.id(), clock.nowNs(), clock.nowNs());
                member.describe(placeholderOf(peer.id()).with(MemberEntry.ADDRESS, transport.describe(peer.address())));
                urgent.add(member);
            }
            else
            {
                recordsDueNs = Math.min(recordsDueNs, dueNs);
            }
        }
        timer.arm(recordsDueNs);
    }

    private int checkMembers()
    {
        if (timer.await(recordsDueNs))
        {
            listPeersWithoutRecord();
        }
        for (int i = urgent.size(); i > 0; i--)
        {
            final KnownMember member = urgent.poll();
            if (registry.find(member.id()) == member)
            {
                check(member);
            }
        }
        while (registry.formerCount() > MemberRegistry.MAX_FORMER_MEMBERS)
        {
            remove(registry.leastValuable());
        }
        if (clock.nowNs() - checkNs >= CHECK_INTERVAL_NS)
        {
            scan();
        }

        timer.armDeferrable(checkNs + CHECK_INTERVAL_NS - clock.nowNs());
        timer.arm(checkNs + scanIntervalNs());
        return 0;
    }

    private void scan()
    {
        final long elapsedIntervals = Math.min(MAX_INTERVALS, (clock.nowNs() - checkNs) / CHECK_INTERVAL_NS);
        checkNs = clock.nowNs();
        if (isReachabilityDue())
        {
            isReachabilityChanged = false;
            unreachableUpdatedNs = clock.nowNs();
            updateUnreachable();
        }
        final List<KnownMember> members = registry.all();
        for (long i = Math.min(elapsedIntervals * MEMBERS_PER_CHECK, members.size()); i > 0 && !members.isEmpty(); i--)
        {
            uncheckedCount = Math.max(0, uncheckedCount - 1);
            next = next + 1 < members.size() ? next + 1 : 0;
            check(members.get(next));
        }
    }

    /** Checks all members soon, after an event that may have changed the state of any of them. */
    public void checkAll()
    {
        uncheckedCount = registry.all().size();
        recordsDueNs = Math.min(recordsDueNs, clock.nowNs() + peerTimeoutNs / 2);
        timer.arm(clock.nowNs() + CHECK_INTERVAL_NS);
    }

    /** Returns the longest time between two scans. Without a change, members need only housekeeping. */
    private long scanIntervalNs()
    {
        final int batches = 1 + registry.all().size() / (MAX_INTERVALS * MEMBERS_PER_CHECK);
        final long idleIntervalNs = isReachabilityChanged ? UNREACHABLE_TURN_NS / 2 : CycleClock.HOUSEKEEPING_NS;
        return isReachabilityDue() || uncheckedCount > 0 ? CHECK_INTERVAL_NS * Math.min(MAX_INTERVALS, batches) :
            Math.max(MIN_IDLE_INTERVAL_NS, idleIntervalNs / batches);
    }

    /**
     * Returns true if the list of unreachable members should be updated now. In a large cluster, each node has one turn
     * per period, so that a mass failure does not make all nodes broadcast their records at the same time.
     */
    private boolean isReachabilityDue()
    {
        final int count = peers.peerCount();
        final long periodNs = count * UNREACHABLE_PERIOD_PER_PEER_NS;

        return isReachabilityChanged && (count <= MemberRing.NEIGHBOR_COUNT ||
            Math.floorMod(clock.nowNs() + (localNode.id() >>> 2), periodNs) < UNREACHABLE_TURN_NS &&
            clock.nowNs() - unreachableUpdatedNs > UNREACHABLE_TURN_NS);
    }

    /** Adds the neighbors that this node cannot reach to its description, which helps operators to find partitions. */
    private void updateUnreachable()
    {
        final String unreachable = registry.all().stream()
            .filter(member -> member.wasNeighbor() && !member.isPresent() && member.isRecent() && !hasLeft(member) &&
                !isReplaced(member))
            .map(member -> member.entry().get(MemberEntry.NAME))
            .sorted().limit(MAX_UNREACHABLE).reduce("", Members::appendName);
        if (!unreachable.equals(announcer.entry().get(MemberEntry.UNREACHABLE)))
        {
            announcer.replace(announcer.entry().with(MemberEntry.UNREACHABLE, unreachable));
        }
    }

    private static String appendName(final String names, final String name)
    {
        final String joined = names.isEmpty() ? name : names + "," + name;
        return joined.getBytes(StandardCharsets.UTF_8).length <= MAX_UNREACHABLE_LENGTH ? joined : names;
    }

    /**
     * Reports a failure immediately, because receipts no longer wait for the node. The periodic scan would miss a node
     * that recovers before its turn.
     */
    private void onFailed(final long id)
    {
        final KnownMember member = registry.find(id);
        if (member != null && member.isPresent())
        {
            final Peer peer = peers.find(id);
            member.wasNeighbor(peer == null || peer.wasNeighbor());
            report(member, false);
            urgent.add(member);
        }
        else
        {
            // The node may be listed because of its messages.
            list.onTimeout(id);
        }
    }

    /** Records a departure immediately, because a successor at the same address removes the peer. */
    private void onDeparted(final long id)
    {
        final KnownMember member = registry.find(id);
        if (member != null)
        {
            markLeft(member);
        }
    }

    private void check(final KnownMember member)
    {
        final Peer peer = peers.find(member.id());
        final boolean isLocal = member.id() == localNode.id();
        final boolean isPresent = isLocal || isLive(member.id());
        if (isLocal || peer != null)
        {
            member.onSeen(isLocal ? clock.nowNs() : peer.lastSeenNs());
        }
        if (isLocal)
        {
            peers.ring().localZone(member.entry().get(MemberEntry.ZONE));
        }
        else if (peer != null)
        {
            peers.ring().assignZone(peer, member.entry().get(MemberEntry.ZONE));
        }
        if (isPresent)
        {
            member.onAlive(clock.nowNs());
        }
        if (peer != null && peer.hasDeparted())
        {
            markLeft(member);
        }
        if (isPresent != member.isPresent() || isPresent && member.hasUnreportedChange())
        {
            report(member, isPresent);
        }
        classify(member);
        conflicts.check(member);
        if (peers.expected().contains(member.id()) && hasActiveSuccessor(member))
        {
            peers.expected().add(member.id(), clock.nowNs()); // Expires the presumption that the member is live.
        }

        final long absenceNs = member.absenceNs(clock.nowNs());
        final boolean isReplaced = !member.isCurrent() && isReplaced(member);
        final boolean isListed = absenceNs < LISTED_NS && !isReplaced;
        // A joining node that receives a departed member's last messages would report a failure without the record.
        final long keptNs = isReplaced ? TIMEOUTS_TO_DISPROVE_DEPARTURE * peerTimeoutNs : LISTED_NS;
        if (!member.isCurrent() && (hasLeft(member) ? absenceNs >= keptNs : isReplaced))
        {
            remove(member);
        }
        else if (isListed)
        {
            final boolean isResponsive = peer != null && peer.unackedProbes() < 2;
            rows.onSerial(member, security.serial(member.id()));
            rows.write(member, peers.expected().contains(member.id()), hasLeft(member), isResponsive);
        }
        else
        {
            rows.free(member);
        }

        // Update the member count last, so that a monitoring tool finds a status row for every counted member.
        counters.set(CounterDescriptor.MEMBERS, presentCount);
    }

    private void classify(final KnownMember member)
    {
        if (member.disproveDeparture(TIMEOUTS_TO_DISPROVE_DEPARTURE * peerTimeoutNs))
        {
            addresses.onChange();
        }
        final boolean wasCurrent = member.isCurrent();
        final boolean wasRecent = member.isRecent();
        registry.setCurrent(
            member, member.isPresent() || !hasLeft(member) && member.absenceNs(clock.nowNs()) < peerTimeoutNs);
        addresses.check(member, clock.nowNs());
        if (wasCurrent != member.isCurrent() && !member.wasPresent())
        {
            addresses.onChange();
        }
        isReachabilityChanged |= wasRecent && !member.isRecent();
    }

    private void markLeft(final KnownMember member)
    {
        if (!member.hasLeft())
        {
            member.markLeft(clock.nowNs());
            addresses.onChange();
            isReachabilityChanged = true;
        }
    }

    /** Returns true if a member has announced its departure or its certificate has been revoked. */
    private boolean hasLeft(final KnownMember member)
    {
        return member.hasLeft() || security.isRevoked(member.id());
    }

    /** Returns true if a node is known to have left gracefully. */
    public boolean hasLeft(final long id)
    {
        final Peer peer = peers.find(id);
        final KnownMember member = registry.find(id);
        return peer != null && peer.hasDeparted() || member != null && hasLeft(member);
    }

    /** Returns true if a node's record shows that some member has considered it live since this process started. */
    boolean wasLiveSinceStart(final long id)
    {
        final KnownMember member = registry.find(id);
        return member != null && member.aliveNs() >= CycleClock.START_NS;
    }

    /** Returns true if other nodes consider a member live that this node has had no contact with. */
    boolean hasUnreachedMember()
    {
        final List<KnownMember> all = registry.all();
        for (int i = 0; i < all.size(); i++)
        {
            final KnownMember member = all.get(i);
            if (member.isCurrent() && member.id() != localNode.id() && peers.find(member.id()) == null &&
                (member.isPresent() || !isReplaced(member)))
            {
                return true;
            }
        }
        return false;
    }

    boolean isPresent(final long id)
    {
        final KnownMember member = registry.find(id);
        return member != null && member.isPresent();
    }

    private boolean isLive(final long id)
    {
        final Peer peer = peers.find(id);
        return peer != null && peers.isLive(peer);
    }

    /** Returns true if another member is present at the address of an absent member, and does not merely claim it. */
    private boolean isReplaced(final KnownMember member)
    {
        final KnownMember successor = member.address().isEmpty() ? null : presentByAddress.get(member.address());
        final Peer peer = successor == null ? null : peers.find(successor.id());
        return successor != null && (peer == null || member.address().equals(transport.describe(peer.address())));
    }

    /** Returns true if this node has a member's address, or a peer has sent from there since the member was learned. */
    private boolean hasActiveSuccessor(final KnownMember member)
    {
        if (!isReplaced(member))
        {
            return false;
        }
        final long successorId = presentByAddress.get(member.address()).id();
        final Peer successor = peers.find(successorId);
        return successorId == localNode.id() || successor != null && successor.lastSeenNs() > member.learnedNs();
    }

    private void report(final KnownMember member, final boolean isPresent)
    {
        final int event = !isPresent ?
            (hasLeft(member) ? DeliveryDescriptor.MEMBER_LEFT : DeliveryDescriptor.MEMBER_FAILED) :
            member.isPresent() ? DeliveryDescriptor.MEMBER_UPDATED : DeliveryDescriptor.MEMBER_JOINED;
        if (isPresent != member.isPresent())
        {
            presentCount += isPresent ? 1 : -1;
            checkAll(); // The member may have replaced another member.
            addresses.onChange();
            isReachabilityChanged = true;
        }
        if (event == DeliveryDescriptor.MEMBER_JOINED)
        {
            onJoined(member);
        }
        else if (!isPresent)
        {
            presentByAddress.remove(member.address(), member);
            conflicts.onGone(member);
        }
        member.onReported(isPresent);
        list.update(member.id(), event);
    }

    private void onJoined(final KnownMember member)
    {
        presentByAddress.put(member.address(), member);
        conflicts.onJoined(member);
        if (member.wasPresent())
        {
            recoveryCount++;
        }
        else if (member.id() != localNode.id())
        {
            sharedOptions.reportDifferences(announcer.entry(), member.entry());
        }
    }

    private void remove(final KnownMember member)
    {
        isReachabilityChanged = true;
        addresses.onChange();
        rows.free(member);
        registry.remove(member);
        list.onRecordDiscarded(member.id(), member.entry());
    }
}
