package io.hearsay.internal.core.reliability;

import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.Minority;
import io.hearsay.internal.core.counters.ReceiptFailure;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.log.SendWindow;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerProgress;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * This node's broadcasts. The members are the peers that the failure detector considers live.
 * <p>
 * Receipts identify a broadcast by its <em>receipt number</em>. Unlike sequence numbers, receipt numbers keep
 * increasing when this node changes its ID.
 */
public final class BroadcastStream extends OutboundStream
{
    static final String NO_ACK_ERROR = "No other node acknowledged the latest messages, so they may be lost (counter " +
        "delivery-timeouts). Check that other nodes are running, reachable, and listed in hearsay.discovery.";

    /** The longest time for which a member that has crashed can delay the broadcasts of a joining node. */
    private static final long MAX_JOIN_RETENTION_NS = 1_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final MessageStore store;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final PacketSender sender;
    private final boolean hasMinMembers;
    private final MemberCounts memberCounts = new MemberCounts();
    private BooleanSupplier isJoining = () -> false;

    /** The number of messages that this node broadcast under its previous IDs. */
    private long formerCount;
    private long lastUnconfirmed;
    private long lastRefused;

    /** The number of messages that settled without any member since a member last confirmed a message. */
    private long isolatedCount;
    private long lastIsolated;
    private boolean hasStoppedWaiting;

    /** The position up to which the log had released the stream when no further member was expected. */
    private long releasedWithoutNewcomer;

    /** The receipt numbers that are durable in the journal, and that will be durable at a log position. */
    private long storedNumber;
    private long storingNumber;
    private long storingLogPosition;

    BroadcastStream(final Env env, final MessageStore store, final PeerTable peers, final PacketSender sender)
    {
        super(env, store);
        this.store = store;
        this.peers = peers;
        clock = env.clock();
        counters = env.counters();
        conditions = env.conditions();
        this.sender = sender;
        hasMinMembers = env.settings().get(EngineOption.MIN_MEMBERS) > 0;
    }

    /** Sets the function that returns whether this node is new, and may have yet to reach a member. */
    public void isJoining(final BooleanSupplier supplier)
    {
        isJoining = supplier;
    }

    @Override
    boolean retainsAll()
    {
        return peers.hasHadContact() && clock.nowNs() - peers.firstContactNs() < MAX_JOIN_RETENTION_NS &&
            isJoining.getAsBoolean();
    }

    /** Returns the receipt number of the broadcast with the given sequence number. */
    public long numberOf(final long sequence)
    {
        return formerCount + sequence;
    }

    /** Returns the receipt number up to which all reliable broadcasts have an outcome. */
    public long settledNumber()
    {
        return numberOf(hasUnsettled() ? settled() : origin().window.highest());
    }

    /** Returns the receipt number of the last broadcast that was not confirmed, or 0. */
    public long lastUnconfirmed()
    {
        return lastUnconfirmed;
    }

    /** Returns the receipt number of the last table write that a member may have refused, or 0. */
    public long lastRefused()
    {
        return lastRefused;
    }

    /**
     * Returns the lowest number of members, including this node, that have a settled broadcast after the given receipt
     * number. If there is no such broadcast, returns the number that have the most recently settled broadcast.
     */
    public int memberCountAfter(final long number)
    {
        return memberCounts.minAfter(number);
    }

    /** Returns true if pending messages can be confirmed without a further member. */
    public boolean canConfirm()
    {
        return !members().isEmpty() || vacancy() == Vacancy.ALONE;
    }

    /** Stops retaining messages for a first peer that has not appeared. */
    public void stopWaiting()
    {
        hasStoppedWaiting = true;
    }

    /** Returns the number of reliable broadcasts that could be lost if this node stopped now. */
    long unconfirmedCount()
    {
        return unsettledCount() + (peers.expectsOtherNodes() || mayBePartitioned() ? isolatedCount : 0);
    }

    /**
     * Returns the position after which a new member starts. It precedes the oldest unsettled message that the log had
     * to retain when the member was first expected, unless earlier fragments of that message are no longer stored.
     */
    long startPosition()
    {
        final long position = Math.max(settled(), releasedWithoutNewcomer);
        final long start = messageBoundary(position);
        for (long sequence = start + 1; sequence <= position; sequence++)
        {
            if (store.ranges().next(origin(), sequence) != sequence)
            {
                return position;
            }
        }
        return start;
    }

    /** Returns the position before the fragmented message that spans a position, or else that position. */
    private long messageBoundary(final long position)
    {
        final SendWindow window = origin().sendWindow();
        if (!window.hasFragmentAfter(position))
        {
            return position;
        }

        // Fragmented messages are published one at a time, so only the next fragment can continue an earlier message.
        final UnsafeBuffer buffer = store.log().buffer();
        long sequence = store.index().next(origin().index(), position + 1, window.fragmentedFirst());
        while (sequence < window.fragmentedFirst())
        {
            final int record = store.index().get(origin().index(), sequence);
            final long last = RecordDescriptor.last(buffer, record);
            int entry = record + RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;
            for (sequence = RecordDescriptor.first(buffer, record); sequence <= last; sequence++)
            {
                if (BatchFlyweight.isFragment(buffer, entry))
                {
                    final int distance = FragmentFlyweight.distance(buffer, entry + BatchFlyweight.ENTRY_HEADER_LENGTH);
                    return Math.min(position, sequence - distance - 1);
                }
                entry = BatchFlyweight.skipEntries(buffer, entry, 1);
            }
            sequence = store.index().next(origin().index(), sequence, window.fragmentedFirst());
        }
        return Math.min(position, window.fragmentedFirst() - 1);
    }

    void onUpdated()
    {
        if (!expectsMember())
        {
            releasedWithoutNewcomer = origin().sendWindow().released();
        }
    }

    void onAck(final long contiguous)
    {
        if (contiguous >= lastIsolated)
        {
            isolatedCount = 0;
        }
    }

    /** Starts the stream of a new node ID. Unsettled broadcasts of the previous ID become unconfirmed. */
    void renew(final Origin newOrigin)
    {
        formerCount += origin().window.highest();
        if (hasUnsettled())
        {
            lastUnconfirmed = formerCount;
            ReceiptFailure.ID_CHANGED.record(counters, 0);
        }
        isolatedCount = 0;
        releasedWithoutNewcomer = 0;
        end();
        begin(newOrigin);
    }

    @Override
    public PeerProgress progressOf(final Peer member)
    {
        return member.broadcastProgress();
    }

    @Override
    int minInSyncCount()
    {
        return requiredCount() - 1;
    }

    /**
     * Returns the number of members, including this node, that must have a message. By default, a member that is not in
     * sync is like a missing one, because this node may be cut off again right after it has made contact.
     */
    private int requiredCount()
    {
        long required = counters.get(EngineField.REQUIRED_MEMBERS);
        if (!hasMinMembers)
        {
            final long missingCount = counters.get(EngineField.MISSING_MEMBERS);
            long absentCount = missingCount;
            for (int i = 0; i < members().size(); i++)
            {
                absentCount += members().get(i).broadcastProgress().isInSync() ? 0 : 1;
            }
            required = Math.max(required, Math.min(absentCount, (members().size() + missingCount + 2) / 2));
        }
        return (int)Math.max(1, required);
    }

    @Override
    boolean expectsMember()
    {
        return !peers.expected().isEmpty();
    }

    /** The journal has the only copy that survives a crash, so receipts wait for its sync while its disk works. */
    @Override
    long stored(final long sent)
    {
        if (!hasWorkingJournal())
        {
            return sent;
        }
        if (store.journaledPosition() >= storingLogPosition)
        {
            storedNumber = storingNumber;
            storingNumber = numberOf(sent);
            storingLogPosition = store.log().head();
        }
        return storedNumber - formerCount;
    }

    /** Returns true if the only member is waiting for its journal to store a pending message. */
    public boolean awaitsJournal()
    {
        return members().isEmpty() && hasUnsettled() && hasWorkingJournal() && vacancy() == Vacancy.ALONE;
    }

    private boolean hasFailedSync()
    {
        return store.journal() != null && store.journal().isSyncing() && store.journal().isDiskUnavailable();
    }

    private boolean hasWorkingJournal()
    {
        return store.journal() != null && !store.journal().isDiskUnavailable();
    }

    @Override
    Vacancy vacancy()
    {
        if (peers.candidateCount() == 0 && (peers.hasHadContact() || !sender.isNew() || !peers.expectsOtherNodes()))
        {
            return Vacancy.ALONE;
        }
        final boolean awaitsFirstPeer = !hasStoppedWaiting && peers.peerCount() == 0;
        final boolean awaitsCandidate = peers.peerCount() > 0 && peers.candidateCount() > 0;
        return awaitsFirstPeer || awaitsCandidate ? Vacancy.WAITING : Vacancy.ABANDONED;
    }

    @Override
    boolean onSettled(final long last, final boolean isConfirmed)
    {
        assert !expectsMember() : "A message settled while a node was presumed live";
        assert !isConfirmed || isReceivedByAll(last) : "A broadcast was confirmed although a member is missing it";
        final long count = last - settled();
        int memberCount = 1;
        int fullCount = 0;
        boolean isAcked = false;
        Peer refusing = null;
        Peer full = null;
        for (int i = 0; i < members().size(); i++)
        {
            final PeerProgress progress = members().get(i).broadcastProgress();
            isAcked |= progress.acked() >= last;
            memberCount += progress.hasReceived(settled() + 1, last) ? 1 : 0;
            if (counts(progress) && progress.highestInvalid() > settled())
            {
                refusing = members().get(i);
            }
            else if (progress.highestRefused() > settled() && progress.hasReceived(settled() + 1, last))
            {
                full = members().get(i);
                fullCount++;
            }
        }
        // Full members are out of sync, as long as they would not be a majority.
        final int requiredCount = requiredCount();
        if (refusing == null && (memberCount - fullCount < requiredCount || 2 * fullCount > members().size() + 1))
        {
            refusing = full;
        }
        final boolean isLacking = fullCount > 0 && mayBeTableWrite(settled() + 1);
        memberCounts.add(numberOf(last), isLacking ? memberCount - fullCount : memberCount);
        final boolean isSufficient = isConfirmed && memberCount >= requiredCount;
        if (!isAcked && (!isConfirmed || members().isEmpty() && mayBePartitioned()))
        {
            onIsolated(last, isConfirmed);
        }
        if (isSufficient && refusing != null && mayBeTableWrite(settled() + 1))
        {
            lastRefused = numberOf(last);
            counters.add(CounterDescriptor.DELIVERY_TIMEOUTS, count);
            ReceiptFailure.TABLE_REFUSED.record(counters, refusing.id());
            return true;
        }
        if (isSufficient && members().isEmpty() && hasFailedSync())
        {
            lastUnconfirmed = numberOf(last);
            ReceiptFailure.JOURNAL_FAILED.record(counters, 0);
            return true;
        }
        if (isSufficient)
        {
            counters.add(CounterDescriptor.MESSAGES_CONFIRMED, count);
            return true;
        }
        lastUnconfirmed = numberOf(last);
        recordFailure(last);
        counters.add(CounterDescriptor.DELIVERY_TIMEOUTS, isConfirmed ? 0 : count);
        return true;
    }

    private boolean mayBePartitioned()
    {
        return counters.get(EngineField.MISSING_MEMBERS) > 0 || peers.mayBePartitioned() ||
            counters.get(EngineField.ALONE) != 0 && peers.hasUnexplainedSeed();
    }

    /** Records messages that no other member has, although another member may be running. */
    private void onIsolated(final long last, final boolean isConfirmed)
    {
        final long lostCount = isOnTopic(settled() + 1, BatchFlyweight.MEMBER_TOPIC) ? 0 : last - settled();
        if (!isConfirmed && isolatedCount == 0 && lostCount > 0)
        {
            conditions.onError(new Warning(Warning.Code.UNACKNOWLEDGED, NO_ACK_ERROR));
        }
        hasStoppedWaiting |= !isConfirmed;
        isolatedCount += lostCount;
        lastIsolated = last;
    }

    private boolean mayBeTableWrite(final long sequence)
    {
        return store.index().get(origin().index(), sequence) < 0 || isOnTopic(sequence, BatchFlyweight.TABLE_TOPIC);
    }

    /** Returns true if a message is still in the log and has the given topic. */
    private boolean isOnTopic(final long sequence, final int topic)
    {
        final int record = store.index().get(origin().index(), sequence);
        return record >= 0 &&
            BatchFlyweight.topic(store.log().buffer(), record + RecordDescriptor.BODY_OFFSET) == topic;
    }

    private void recordFailure(final long last)
    {
        if (Minority.isIn(counters))
        {
            ReceiptFailure.MINORITY.record(counters, 0);
            return;
        }
        for (int i = 0; i < members().size(); i++)
        {
            final PeerProgress progress = members().get(i).broadcastProgress();
            if (counts(progress) && (progress.position() < last || progress.highestSkipped() > settled()))
            {
                (progress.position() < last ? ReceiptFailure.TIMEOUT : ReceiptFailure.LOSS)
                    .record(counters, members().get(i).id());
                return;
            }
        }
        ReceiptFailure.NO_MEMBER.record(counters, 0);
    }
}
