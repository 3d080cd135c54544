package io.hearsay.internal.core.membership;

import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.publish.Outbox;
import io.hearsay.internal.core.publish.Publisher;
import io.hearsay.internal.core.rings.BatchReader;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.MemberRecordFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

import static io.hearsay.internal.core.wire.RangeFlyweight.FIRST_MEMBER_BUCKET;
import static io.hearsay.internal.core.wire.RangeFlyweight.MEMBER_BUCKET_COUNT;
import static io.hearsay.internal.core.wire.RangeFlyweight.MEMBER_HISTORY;
import static io.hearsay.internal.core.wire.RangeFlyweight.MEMBER_LOOKUP;

/**
 * Receives member records and runs anti-entropy for them. Periodic syncs carry the digest of all current members. A
 * node whose digest differs sends the digests of its buckets, and receives the records of the buckets that differ.
 * <p>
 * The digests do not cover former members. A node requests their records when it starts and after a partition, so that
 * it lists recent departures and inherits the addresses of the members on the other side of a partition.
 */
public final class MemberSync
{
    /** The minimum interval between two requests, so that a new node downloads the records from only one peer. */
    private static final long MIN_REQUEST_INTERVAL_NS = 200 * CycleClock.MS_NS;

    /** The interval doubles up to this limit while requests do not change the local digest. */
    private static final long MAX_REQUEST_INTERVAL_NS = 800 * CycleClock.MS_NS;
    private static final long MIN_LOOKUP_INTERVAL_NS = 10 * CycleClock.MS_NS;
    private static final long MAX_VERSION_AHEAD_US = 3_600_000_000L;
    private static final int MAX_TRANSFERS = 64;
    private static final int RECORDS_PER_CYCLE = 64;
    private static final int RANGES_OFFSET = PacketFlyweight.BODY_OFFSET + RangeFlyweight.TO_LENGTH;

    private final CycleClock clock;
    private final Timer timer;
    private final Topology topology;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final Members members;
    private final MemberRegistry registry;
    private final Publisher publisher;

    private final SecurityPolicy security;
    private final BatchReader reader;
    private final long recentlyAbsentNs;
    private final ArrayDeque<Transfer> transfers = new ArrayDeque<>();
    private final ExpandableArrayBuffer record = new ExpandableArrayBuffer();
    private final Witnesses.Lookup lookup = this::lookUp;

    /** The stream whose messages are being read. */
    private Origin source;
    private long requestedNs;
    private long requestIntervalNs;
    private long digestAtRequest;
    private long lookedUpNs;
    private long latestDigest;

    /** The value of {@link Members#recoveryCount()} when this node last received the former members. */
    private long historyRecoveryCount = -1;
    private boolean isDigestDifferent;
    private boolean hasMatched;
    private boolean isHistoryWanted;

    /** The records that have yet to be sent to a peer. */
    private record Transfer(Outbox outbox, boolean includesHistory, ArrayDeque<KnownMember> members)
    {
    }

    public MemberSync(
        final Env env,
        final Topology topology,
        final PacketSender sender,
        final Members members,
        final Publisher publisher,
        final SecurityPolicy security)
    {
        clock = env.clock();
        timer = env.timer(TimerId.MEMBER_SYNC).handler(this::onCycle);
        this.topology = topology;
        this.sender = sender;
        counters = env.counters();
        this.members = members;
        this.publisher = publisher;
        this.security = security;
        registry = members.registry();
        members.presumed().recordRequester(this::lookUp);
        recentlyAbsentNs = 2 * env.settings().get(EngineOption.PEER_TIMEOUT);
        reader = new BatchReader(
            MemberRecordFlyweight.HEADER_LENGTH + MemberRecordFlyweight.MAX_DESCRIPTION_LENGTH,
            env.clock()::nowNs,
            this::onRecord,
            (stream, first, last) -> env.counters().increment(CounterDescriptor.RECORDS_REJECTED));
    }

    /** Writes the digest of the current members as a range, which also shows whether any former members are known. */
    public void putDigest(final MutableDirectBuffer buffer, final int offset)
    {
        RangeFlyweight.put(buffer, offset, registry.digest(), FIRST_MEMBER_BUCKET,
            registry.hasHistory() ? MEMBER_HISTORY : MEMBER_HISTORY - 1);
    }

    /** Compares the digest in a peer's sync. {@link #onSyncRead} then sends the request, if any. */
    public void onDigest(final DirectBuffer buffer, final int offset)
    {
        final boolean hasHistory = RangeFlyweight.last(buffer, offset) == MEMBER_HISTORY;
        isHistoryWanted = hasHistory && historyRecoveryCount != members.recoveryCount();
        latestDigest = RangeFlyweight.origin(buffer, offset);
        isDigestDifferent = !isLatestDigestEqual();
        hasMatched |= !isDigestDifferent;
    }

    /** Returns true if this node may be missing a member that its peers know, or has had no contact with one. */
    public boolean mayHaveUnreachedMember()
    {
        return !hasMatched || members.hasUnreachedMember() || !members.presumed().isEmpty();
    }

    /** Returns true if clients do not list an older member yet, so that they might regard this node as the oldest. */
    public boolean hasUndecidedOlderMember()
    {
        return members.hasUndecidedOlderMember();
    }

    /** Returns true if two nodes have proven the same identity, or if neither has proven one. */
    public boolean haveSameIdentity(final long firstId, final long secondId)
    {
        return Objects.equals(security.identity(firstId), security.identity(secondId));
    }

    /** Returns true if the latest member digest from any peer is equal to the local digest. */
    public boolean isLatestDigestEqual()
    {
        return latestDigest == registry.digest();
    }

    /** Requests the records that a peer's sync has shown to be missing. */
    public void onSyncRead(final Peer peer)
    {
        if ((isDigestDifferent || isHistoryWanted) && isRequestDue() && sender.isReady(clock.nowNs()))
        {
            int count = 0;
            for (; isDigestDifferent && count < MEMBER_BUCKET_COUNT; count++)
            {
                putRange(count, registry.digest(count), FIRST_MEMBER_BUCKET + count);
            }
            if (isHistoryWanted)
            {
                putRange(count++, 0, MEMBER_HISTORY);
            }
            if (sendRequest(peer, count))
            {
                requestIntervalNs = registry.digest() != digestAtRequest ?
                    MIN_REQUEST_INTERVAL_NS : Math.min(MAX_REQUEST_INTERVAL_NS, 2 * requestIntervalNs);
                digestAtRequest = registry.digest();
                requestedNs = clock.nowNs();
            }
        }
        else if (isDigestDifferent && !hasRecord(peer.id()))
        {
            lookUp(peer, peer.id());
        }
        isDigestDifferent = false;
        isHistoryWanted = false;
    }

    private boolean hasRecord(final long nodeId)
    {
        final KnownMember member = registry.find(nodeId);
        return member != null && member.hasRecord();
    }

    private boolean isRequestDue()
    {
        return clock.nowNs() - requestedNs >=
            (registry.digest() != digestAtRequest ? MIN_REQUEST_INTERVAL_NS : requestIntervalNs);
    }

    /** Requests one member's record from a peer. Returns false if another such request may still be in flight. */
    private boolean lookUp(final Peer peer, final long nodeId)
    {
        if (clock.nowNs() - lookedUpNs >= Math.max(MIN_LOOKUP_INTERVAL_NS, 2 * peer.rttNs()) &&
            sender.isReady(clock.nowNs()))
        {
            putRange(0, nodeId, MEMBER_LOOKUP);
            if (sendRequest(peer, 1))
            {
                lookedUpNs = clock.nowNs();
                return true;
            }
        }
        return false;
    }

    private void putRange(final int index, final long value, final long bucket)
    {
        RangeFlyweight.put(sender.packet(), RANGES_OFFSET + index * RangeFlyweight.LENGTH, value, bucket, bucket);
    }

    /** Returns false if the request was withheld from an unverified peer, which must not delay the next request. */
    private boolean sendRequest(final Peer peer, final int rangeCount)
    {
        sender.packet().putLong(PacketFlyweight.BODY_OFFSET, peer.id(), ByteOrder.BIG_ENDIAN);
        sender.seal(
            PacketFlyweight.PULL_REQUEST, RangeFlyweight.TO_LENGTH + rangeCount * RangeFlyweight.LENGTH, clock.nowUs());
        return sender.sendTo(peer.address(), clock.nowNs());
    }

    /** Queues the records that a peer has requested. */
    public void onRequest(final Peer peer, final DirectBuffer buffer, final int offset, final int length)
    {
        int buckets = 0;
        boolean includesHistory = false;
        KnownMember lookedUp = null;
        for (int at = offset; at < offset + length && RangeFlyweight.isMembers(buffer, at); at += RangeFlyweight.LENGTH)
        {
            final long first = RangeFlyweight.first(buffer, at);
            final long value = RangeFlyweight.origin(buffer, at);
            final int bucket = (int)(first - FIRST_MEMBER_BUCKET);
            buckets |= first < MEMBER_HISTORY && value != registry.digest(bucket) ? 1 << bucket : 0;
            includesHistory |= first == MEMBER_HISTORY;
            if (first == MEMBER_LOOKUP)
            {
                lookedUp = registry.find(value);
            }
        }

        final Transfer queued =
            transfers.stream().filter(other -> other.outbox.peerId() == peer.id()).findAny().orElse(null);
        // A queued lookup must not block a request for all records, because a new node sends both at the same time.
        if (queued == null ? transfers.size() == MAX_TRANSFERS : queued.members.size() > 1)
        {
            counters.increment(CounterDescriptor.REQUESTS_REJECTED);
            return;
        }
        final ArrayDeque<KnownMember> selected = select(buckets, includesHistory);
        if (queued != null)
        {
            transfers.remove(queued);
            queued.members.forEach(selected::addFirst);
        }
        if (lookedUp != null)
        {
            selected.addFirst(lookedUp);
        }
        if (queued != null || !selected.isEmpty())
        {
            transfers.add(new Transfer(queued == null ? openOutbox(peer) : queued.outbox, includesHistory, selected));
            timer.wake();
        }
    }

    private Outbox openOutbox(final Peer peer)
    {
        final Outbox outbox =
            publisher.newPointToPointOutbox(BatchFlyweight.MEMBER_TOPIC, publisher.maxPayloadLength(true));
        outbox.open(peer.id());
        return outbox;
    }

    /** Returns the records of a set of buckets, followed by the former members. */
    private ArrayDeque<KnownMember> select(final int buckets, final boolean includesHistory)
    {
        final ArrayDeque<KnownMember> selected = new ArrayDeque<>();
        for (final KnownMember member : registry.all())
        {
            // The digests may differ because the peer has missed a departure or the report of a failure.
            final boolean isRelevant =
                member.isCurrent() || member.absenceNs(clock.nowNs()) < recentlyAbsentNs;
            if (includesHistory && !member.isCurrent())
            {
                selected.addLast(member);
            }
            else if (isRelevant && (buckets & 1 << MemberRegistry.bucket(member.id())) != 0)
            {
                selected.addFirst(member);
            }
        }
        return selected;
    }

    /** Sends the next requested records. Peers are served round-robin. */
    private int onCycle()
    {
        members.witnesses().onCycle(lookup);
        if (!transfers.isEmpty())
        {
            timer.retry();
        }

        final Transfer transfer = transfers.poll();
        if (transfer == null || !canSend(transfer.outbox))
        {
            return 0;
        }

        if (transfer.outbox.isEmpty())
        {
            for (int i = Math.min(RECORDS_PER_CYCLE, transfer.members.size()); i > 0; i--)
            {
                enqueue(transfer, transfer.members.poll());
            }
        }

        final int count = transfer.outbox.flush();
        // A failed peer may never free the space that the rest of the transfer needs.
        final boolean isStuck = count == 0 && !publisher.streams().isLive(transfer.outbox.peerId());
        if (!isStuck && !(transfer.members.isEmpty() && transfer.outbox.isEmpty()))
        {
            transfers.add(transfer);
        }

        return count;
    }

    private boolean canSend(final Outbox outbox)
    {
        return !outbox.isBroken() && !topology.isAbsent(outbox.peerId()) && !sender.isLeaving();
    }

    private void enqueue(final Transfer transfer, final KnownMember member)
    {
        if (member.hasRecord())
        {
            final int history = transfer.includesHistory && !member.isCurrent() ? MemberRecordFlyweight.HISTORY : 0;
            final int flags = members.missing().contains(member) ? history | MemberRecordFlyweight.MISSING : history;
            transfer.outbox.add(record, member.encode(record, flags, clock.nowNs()));
        }
    }

    /** Merges the records in the next batch of a stream. */
    public void onBatch(final Origin stream, final DirectBuffer buffer, final int batch)
    {
        source = stream;
        reader.read(stream.id(), buffer, batch);
    }

    private void onRecord(final DirectBuffer buffer, final int offset, final int length)
    {
        if (!isAcceptable(buffer, offset, length))
        {
            counters.increment(CounterDescriptor.RECORDS_REJECTED);
            return;
        }

        final long id = MemberRecordFlyweight.nodeId(buffer, offset);
        final long version = MemberRecordFlyweight.version(buffer, offset);
        final byte[] description = MemberRecordFlyweight.description(buffer, offset, length);
        final long absenceNs = MemberRecordFlyweight.absenceNs(buffer, offset);
        final boolean hasLeft = MemberRecordFlyweight.hasFlag(buffer, offset, MemberRecordFlyweight.LEFT);
        final boolean isHistory = MemberRecordFlyweight.hasFlag(buffer, offset, MemberRecordFlyweight.HISTORY);
        final boolean isRecovered = !source.isPointToPoint() && !hasLeft && members.presumed().isHistorical(id);
        final long publishedNs = source.latestNs();
        final boolean isMissing = MemberRecordFlyweight.hasFlag(buffer, offset, MemberRecordFlyweight.MISSING);
        final long peerId = source.isPointToPoint() ? source.publisher() : 0;
        final boolean isPresentView = peerId != 0 || clock.nowNs() - publishedNs < recentlyAbsentNs / 2;
        final Consumer<Boolean> apply = isAuthentic ->
        {
            final boolean isMerged = isAuthentic && (isRecovered ?
                members.onRecoveredRecord(id, version, description, publishedNs) :
                members.onRecord(id, version, description, absenceNs, hasLeft));
            if (!isMerged)
            {
                counters.increment(CounterDescriptor.RECORDS_REJECTED);
                return;
            }
            if (isPresentView && !isRecovered)
            {
                members.onPeerView(peerId, id, absenceNs == 0 && !hasLeft, isMissing);
            }
            if (isHistory)
            {
                historyRecoveryCount = members.recoveryCount();
            }
        };

        if (!changesDescription(id, version, description))
        {
            apply.accept(true);
        }
        else
        {
            security.verify(source.publisher(), id, version, description, apply);
        }
    }

    private boolean changesDescription(final long id, final long version, final byte[] description)
    {
        final KnownMember known = registry.find(id);
        return known == null || version > known.version() ||
            version == known.version() && !Arrays.equals(description, known.description());
    }

    /** A broadcast record must describe its publisher. The version must let the member outrank a forgery. */
    private boolean isAcceptable(final DirectBuffer buffer, final int offset, final int length)
    {
        return MemberRecordFlyweight.isValid(buffer, offset, length) &&
            (source.isPointToPoint() || MemberRecordFlyweight.nodeId(buffer, offset) == source.publisher()) &&
            MemberRecordFlyweight.version(buffer, offset) <= clock.nowUs() + MAX_VERSION_AHEAD_US;
    }
}
