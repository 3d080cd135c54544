package io.hearsay.internal.core.membership;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.membership.KnownMember.State;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.publish.Outbox;
import io.hearsay.internal.core.replication.RejoinNotice;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.MemberEntry;

/**
 * Decides the states of the cluster members from their records and the verdicts of the failure detector.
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

    /** A node that misses a departure can consider the member live for up to four peer timeouts under local pauses. */
    private static final int TIMEOUTS_TO_DISPROVE_DEPARTURE = 5;

    private final CycleClock clock;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final Timer announcementTimer;
    private final Timer timer;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final SharedOptions sharedOptions;
    private final MemberConflicts conflicts;
    private final PacketTransport transport;
    private final MemberAnnouncer announcer;
    private final MemberList list;
    private final MemberRegistry registry = new MemberRegistry();
    private final MemberAddresses addresses;
    private final MemberRows rows;
    private final PresumedMembers presumed;
    private final Successors successors;
    private final MemberZones zones;
    private final UnreachableMembers unreachable;
    private final WatchedPeers watched;
    private final MissingMembers missing;
    private final Witnesses witnesses;
    private final long peerTimeoutNs;
    private final AtomicReference<MemberEntry> described = new AtomicReference<>();

    /** Members whose liveness is checked in the next duty cycle, without waiting for the periodic scan. */
    private final ArrayDeque<KnownMember> urgent = new ArrayDeque<>();
    private long checkNs;
    private long recordsDueNs = CycleClock.NEVER;
    private int next;
    private long recoveryCount;
    private long firstRecordCount;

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
        final RejoinNotice rejoinNotice,
        final MemberEntry self)
    {
        clock = env.clock();
        counters = env.counters();
        conditions = env.conditions();
        timer = env.timer(TimerId.MEMBER_CHECK).handler(this::checkMembers);
        announcementTimer = env.timer(TimerId.ANNOUNCEMENT).handler(this::announce).poller(this::pollDescription);
        this.localNode = localNode;
        this.peers = peers;
        this.sharedOptions = new SharedOptions(env.settings(), env.conditions());
        conflicts = new MemberConflicts(env);
        this.transport = transport;
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
        announcer = new MemberAnnouncer(env, localNode, outbox, security, addLocalAttributes(self));
        successors = new Successors(localNode, peers, store.origins(), transport);
        rows = new MemberRows(env, registry, peers, security, successors);
        missing = new MissingMembers(env, peers, registry, successors, announcer, rejoinNotice);
        witnesses = new Witnesses(env, peers, missing, rows, announcer);
        list = new MemberList(env, localNode, store, peers, security, registry, rows, announcer, missing, witnesses);
        presumed = new PresumedMembers(env, localNode, store.origins(), peers, registry, list);
        addresses = new MemberAddresses(localNode, peers, transport, registry, list::isReportedLeft, env.settings());
        zones = new MemberZones(localNode, peers);
        unreachable = new UnreachableMembers(clock, localNode, peers, announcer, this::isAwaited);
        watched = new WatchedPeers(env, peers, transport, registry);
        env.timer(TimerId.MEMBER_EVENTS).handler(this::appendEvents);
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

    public PresumedMembers presumed()
    {
        return presumed;
    }

    public boolean hasEndpoints()
    {
        return announcer.hasEndpoints();
    }

    /** Returns the longest absence of a failed member that may return with table writes, or 0. */
    public long longestAbsenceNs()
    {
        return missing.longestAbsenceNs();
    }

    /** Returns the longest absence of a member that has left, and whose attached clients may return, or 0. */
    public long longestLeaveNs()
    {
        return missing.longestLeaveNs();
    }

    /** Returns true if a member is not known to have ended, and has recently been live for any node. */
    public boolean mayBeRunning(final long id)
    {
        final KnownMember member = registry.find(id);
        return member != null && list.absentState(member) == State.FAILED && !missing.hasEnded(member) &&
            member.absenceNs(clock.nowNs()) < 2 * peerTimeoutNs;
    }

    /** Returns true if a member that is not live has left, has exited or has been replaced. */
    public boolean hasEnded(final long id)
    {
        final KnownMember member = registry.find(id);
        return hasLeft(id) || member != null && missing.hasEnded(member);
    }

    public MemberRegistry registry()
    {
        return registry;
    }

    public MemberAddresses addresses()
    {
        return addresses;
    }

    MissingMembers missing()
    {
        return missing;
    }

    Witnesses witnesses()
    {
        return witnesses;
    }

    /** Records the members' addresses that discovery lists, and whether all of its lookups have succeeded. */
    public void onDiscovery(final Set<String> listedAddresses, final boolean isComplete)
    {
        if (missing.onDiscovery(listedAddresses, isComplete))
        {
            checkAll();
        }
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
        return list.entryOf(id);
    }

    /** Returns the name and address of a member for the log. */
    public String describe(final long nodeId)
    {
        final Peer peer = peers.find(nodeId);
        final String name = entryOf(nodeId).name();
        final String address = peer == null ? Long.toHexString(nodeId) : transport.describe(peer.address());
        if (name.isEmpty())
        {
            return address;
        }
        return peer == null || name.equals(address) ? name : name + " at " + address;
    }

    private MemberEntry addLocalAttributes(final MemberEntry entry)
    {
        return sharedOptions.addTo(transport.isWatchable() ? entry.with(MemberEntry.WATCHABLE, "true") : entry);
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
            announcer.replace(addLocalAttributes(entry));
            unreachable.onChange(); // The new entry does not list the unreachable members yet.
        }
        if (announcer.announce())
        {
            merge(localNode.id(), announcer.version(), announcer.description(), 0, false);
        }
        if (!localNode.origin().isPublisherListed() && !presumed.introduce(localNode.origin(), Origin.NONE))
        {
            announcementTimer.retry();
            return 0;
        }
        return announcer.flush();
    }

    /** Announces whether this node is a seed that must not start a cluster yet. */
    public void awaitsSeeds(final boolean value)
    {
        announcer.awaitsSeeds(value);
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
        return tryMerge(id, version, description, absenceNs, hasLeft, false);
    }

    /**
     * Merges a record that a member broadcast before this process started. Returns false if it is rejected. The member
     * counts as absent for long, because it may have left since, and must not appear to have failed recently.
     */
    boolean onRecoveredRecord(final long id, final long version, final byte[] description, final long publishedNs)
    {
        return tryMerge(id, version, description, Math.max(LISTED_NS, clock.nowNs() - publishedNs), false, true);
    }

    private boolean tryMerge(
        final long id,
        final long version,
        final byte[] description,
        final long absenceNs,
        final boolean hasLeft,
        final boolean isRecovered)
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

        final boolean isOnlyRecovered = isRecovered && (known == null || known.isOnlyRecovered());
        merge(id, version, description, absenceNs, hasLeft);
        compareVerdicts(peers.find(id), hasLeft || absenceNs >= peerTimeoutNs, absenceNs);
        final KnownMember member = registry.find(id);
        member.isOnlyRecovered(isOnlyRecovered);
        if (absenceNs == 0 && !list.isReportedLeft(member) && !member.wasLive() && peers.find(id) == null)
        {
            conflicts.onLiveElsewhere(member, announcer.entry().get(MemberEntry.ADDRESS));
        }
        return true;
    }

    /** Handles the present view of a member whose record has been merged: a peer's, or its own if the peer is 0. */
    void onPeerView(final long peerId, final long id, final boolean isLive, final boolean isMissing)
    {
        final KnownMember member = registry.find(id);
        if (member == null || member.isLive())
        {
            return;
        }

        if (isLive)
        {
            member.isCounted(true);
        }
        else if (isMissing)
        {
            missing.onMissingElsewhere(member);
        }
        missing.check(member);
        witnesses.onRecord(peerId, member, isLive);
        urgent.add(member);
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
        final KnownMember member = known == null ? registry.register(id, clock.nowNs(), aliveNs) : known;
        final String previousAddress = member.address();
        final long previousForgottenMs = member.entry().forgottenMs();
        firstRecordCount += member.version() == 0 ? 1 : 0;
        final boolean wasListedWithoutRecord = member.wasLive() && !member.hasRecord();
        if (registry.merge(member, version, description))
        {
            if (wasListedWithoutRecord)
            {
                addresses.onChange();
                if (member.isLive())
                {
                    sharedOptions.reportDifferences(announcer.entry(), id, member.entry());
                }
            }
            rows.onDescriptionChanged(member);
            watched.onRecordChanged();
            if (member.entry().forgottenMs() > previousForgottenMs)
            {
                missing.onForgotten(member.entry().forgottenMs());
            }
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
        final KnownMember predecessor = successors.liveAt(member.address());
        if (predecessor != null)
        {
            urgent.add(predecessor);
        }
        successors.onAddressChanged(member, previousAddress);
        conflicts.onAddressChanged(member);
        if (previousAddress.isEmpty())
        {
            return;
        }
        member.movedNs(clock.nowNs());
        if (member.id() == localNode.id())
        {
            peers.discovery().recheckLocalAddresses();
            conditions.onEvent(
                "This node's advertised address has changed from " + previousAddress + " to " + member.address() + ".");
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
                final KnownMember member = registry.register(peer.id(), clock.nowNs(), clock.nowNs());
                final String address = transport.describe(peer.address());
                member.describe(list.placeholderOf(peer.id()).with(MemberEntry.ADDRESS, address));
                urgent.add(member);
            }
            else
            {
                recordsDueNs = Math.min(recordsDueNs, dueNs);
            }
        }
        timer.arm(recordsDueNs);
    }

    private int appendEvents()
    {
        presumed.onCycle();
        list.onCycle();
        return 0;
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
            unregister(registry.leastValuable());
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
        unreachable.updateIfDue();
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
        return unreachable.isDue() || uncheckedCount > 0 ? CHECK_INTERVAL_NS * Math.min(MAX_INTERVALS, batches) :
            Math.max(MIN_IDLE_INTERVAL_NS, unreachable.idleIntervalNs() / batches);
    }

    /**
     * Reports a failure immediately, because receipts no longer wait for the node. The periodic scan would miss a node
     * that recovers before its turn.
     */
    private void onFailed(final long id)
    {
        final KnownMember member = registry.findAny(id);
        if (member != null && member.isLive())
        {
            unreachable.onFailed(member);
            onGone(member);
            urgent.add(member);
        }
        else if (member != null && member.state() == State.PRESUMED)
        {
            presumed.onGone(member);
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
        final boolean isLive = member.id() == localNode.id() || peers.isStable(member.id());
        observe(member, isLive);
        zones.assign(member);
        updateState(member, isLive);
        missing.check(member);
        reportPartialTables(member);
        conflicts.check(member);
        successors.suspectPredecessor(member, clock.nowNs());
        if (peers.expected().contains(member.id()) && successors.hasActiveSuccessor(member))
        {
            peers.expected().add(member.id(), clock.nowNs()); // Expires the presumption that the member is live.
        }

        if (isObsolete(member))
        {
            unregister(member);
        }
        else
        {
            rows.write(member); // The time of the last packet changes without a transition.
        }
    }

    private void reportPartialTables(final KnownMember member)
    {
        if (!member.isLive() || member.id() == localNode.id() || !member.entry().hasPartialTables())
        {
            conditions.clear(Warning.Code.MEMBER_TABLES_PARTIAL, member.id());
        }
        else if (!conditions.isRaised(Warning.Code.MEMBER_TABLES_PARTIAL, member.id()))
        {
            conditions.raise(new Warning(Warning.Code.MEMBER_TABLES_PARTIAL, member.id(),
                "Member " + describe(member.id()) + " is out of sync, because it has no space for some table " +
                "entries. Restart it with a larger hearsay.tableLength, or check its file system."));
        }
    }

    /** Copies the observations that must outlast a member's peer. */
    private void observe(final KnownMember member, final boolean isLive)
    {
        final Peer peer = peers.find(member.id());
        final boolean isLocal = member.id() == localNode.id();
        if (isLocal || peer != null)
        {
            member.onSeen(isLocal ? clock.nowNs() : peer.lastSeenNs());
        }
        if (isLive)
        {
            member.onAlive(clock.nowNs());
        }
        if (peer != null && peer.hasDeparted())
        {
            markLeft(member);
        }
    }

    /** Applies the failure detector's verdict, and then decides whether an absent member has failed or left. */
    private void updateState(final KnownMember member, final boolean isLive)
    {
        if (isLive && member.isLive())
        {
            list.reportUpdate(member);
        }
        else if (isLive)
        {
            onJoined(member);
        }
        else if (member.isLive())
        {
            onGone(member);
        }

        classify(member);
        final boolean awaitsContact =
            member.state() == State.LEARNED && member.isCurrent() && clock.nowNs() - member.learnedNs() < peerTimeoutNs;
        if (!member.state().isPresent() && !awaitsContact)
        {
            list.transition(member, list.absentState(member));
        }
    }

    /** Returns true if a former member's record is no longer needed. */
    private boolean isObsolete(final KnownMember member)
    {
        if (member.isCurrent())
        {
            return false;
        }

        // A joining node that receives a departed member's last messages would report a failure without the record.
        final boolean isReplaced = successors.isReplaced(member);
        final long keptNs = isReplaced ? TIMEOUTS_TO_DISPROVE_DEPARTURE * peerTimeoutNs : LISTED_NS;
        return list.isReportedLeft(member) ? member.absenceNs(clock.nowNs()) >= keptNs : isReplaced;
    }

    /** Returns true if a member is not live, although this node still expects a response from it. */
    private boolean isAwaited(final KnownMember member)
    {
        return !member.isLive() && member.isRecent() && !list.isReportedLeft(member) && !successors.isReplaced(member);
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
            member, member.isLive() || !list.isReportedLeft(member) && member.absenceNs(clock.nowNs()) < peerTimeoutNs);
        addresses.check(member, clock.nowNs());
        if (wasCurrent != member.isCurrent() && !member.wasLive())
        {
            addresses.onChange();
        }
        if (wasRecent && !member.isRecent())
        {
            unreachable.onChange();
        }
    }

    private void markLeft(final KnownMember member)
    {
        if (!member.isMarkedLeft())
        {
            member.markLeft(clock.nowNs());
            addresses.onChange();
            unreachable.onChange();
        }
    }

    /** Returns true if a node is known to have left gracefully. */
    public boolean hasLeft(final long id)
    {
        return list.hasLeft(id);
    }

    /** Returns true if a live member, which may be this node, advertises an address. */
    public boolean isLiveAt(final String address)
    {
        return successors.liveAt(address) != null;
    }

    /** Returns the addresses whose last member has left, or is absent after clients have received events about it. */
    public Set<String> vacatedAddresses()
    {
        final Map<String, KnownMember> lastByAddress = new HashMap<>();
        final BinaryOperator<KnownMember> later = BinaryOperator.maxBy(Comparator.comparingLong(KnownMember::aliveNs));
        for (final KnownMember member : registry.all())
        {
            if (!member.isLive())
            {
                lastByAddress.merge(member.address(), member, later);
            }
        }
        lastByAddress.values().removeIf(member -> !member.wasLive() && !member.isListed() && !hasLeft(member.id()));
        return lastByAddress.keySet();
    }

    /** Returns true if other nodes consider a member live that this node has had no contact with. */
    boolean hasUnreachedMember()
    {
        final List<KnownMember> all = registry.all();
        for (int i = 0; i < all.size(); i++)
        {
            final KnownMember member = all.get(i);
            if (member.isCurrent() && member.id() != localNode.id() && peers.find(member.id()) == null &&
                !successors.isReplaced(member))
            {
                return true;
            }
        }
        return false;
    }

    /** Returns true if an older member is live for a peer, and is neither live nor failed here yet. */
    boolean hasUndecidedOlderMember()
    {
        final List<KnownMember> all = registry.all();
        for (int i = 0; i < all.size(); i++)
        {
            final KnownMember member = all.get(i);
            if (member.isCounted() && !member.isLive() && member.state() != State.FAILED &&
                member.entry().startedMs() <= announcer.entry().startedMs())
            {
                return true;
            }
        }
        return false;
    }

    private boolean isLive(final long id)
    {
        final Peer peer = peers.find(id);
        return peer != null && peers.isLive(peer);
    }

    private void onJoined(final KnownMember member)
    {
        successors.onJoined(member);
        conflicts.onJoined(member);
        if (member.wasLive())
        {
            recoveryCount++;
        }
        if (member.id() != localNode.id())
        {
            sharedOptions.reportDifferences(announcer.entry(), member.id(), member.entry());
        }
        list.transition(member, State.LIVE);
        missing.onJoined(member);
        onLivenessChanged();
    }

    private void onGone(final KnownMember member)
    {
        if (peers.find(member.id()) == null)
        {
            member.isCounted(false); // Another node ID has taken over the address, and its record is still in flight.
        }
        successors.onGone(member);
        conflicts.onGone(member);
        conditions.clear(Warning.Code.OPTIONS_DIFFER, member.id());
        list.transition(member, list.absentState(member));
        onLivenessChanged();
        if (member.state() == State.FAILED && member.id() != localNode.id())
        {
            conditions.onEvent("Removing member " + describe(member.id()) + ", because " + causeOf(member));
        }
    }

    private String causeOf(final KnownMember failed)
    {
        final Peer peer = peers.find(failed.id());
        if (peer == null)
        {
            return "it has been replaced by another node ID.";
        }
        return peer.hasExited() ? "its host has reported that its process has ended." :
            "it has not responded for " + EngineOption.PEER_TIMEOUT.unit().format(peerTimeoutNs) + ".";
    }

    private void onLivenessChanged()
    {
        checkAll(); // The member may have replaced another member.
        addresses.onChange();
        unreachable.onChange();
    }

    private void unregister(final KnownMember member)
    {
        unreachable.onUnregistered(member);
        addresses.onChange();
        rows.free(member);
        list.onRecordDiscarded(member.id(), member.entry());
        registry.unregister(member);
        missing.check(member);
    }
}
