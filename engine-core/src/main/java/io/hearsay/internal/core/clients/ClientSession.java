package io.hearsay.internal.core.clients;

import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.Shortage;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.pull.OrderReserve;
import io.hearsay.internal.core.push.Publisher;
import io.hearsay.internal.core.replication.TablePublisher;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.rings.RingReader;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.table.TableWriter;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.ErrorHandler;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;

/**
 * One attached client: publishes its offers, delivers accepted messages, and closes it if the log waits for it too
 * long. Nothing that the client writes is trusted; its cost is bounded by its rings and by the limits per cycle.
 */
final class ClientSession implements ControlledMessageHandler
{
    private static final int RECORDS_PER_CYCLE = 256;
    private static final int OPEN = -1;

    /** Time to commit a claim that is open when the engine leaves. */
    private static final long LAST_CLAIM_NS = 10 * CycleClock.MS_NS;

    /** Number of corrupt clients that are named in errors, so that clients cannot fill the log of distinct errors. */
    private static final int MAX_NAMED = 20;

    private static final long NO_POSITION = -1;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Topology topology;
    private final MessageStore store;
    private final MessageLog log;
    private final MessageJournal journal;
    private final PeerTable peers;
    private final Settings settings;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final Publisher publisher;
    private final ClientPort port;
    private final MemberSource members;
    private final RingReader publication;
    private final ReceiptMarks receipts;
    private final FragmentedPublication longMessage;
    private final TopicFilter topics;
    private final JournalCursor journalCursor;
    private final int publishLimit;
    private final Stall stall;

    /** The client keeps reading the journal, and gets only gaps here. */
    private final boolean followsJournal;

    /** The client reads the journal, and gets nothing here until it asks for live messages. */
    private boolean isReplaying;

    /** Null while nothing is delivered. */
    private DeliveryRing ring;
    private MemberFeed memberFeed;

    private Delivery delivery;
    private long claimTimeoutNs;
    /** Node that the message being read is for, if it is for one. */
    private long to;

    /** There was no room for the second part of the next message. */
    private boolean isHalfPublished;
    private boolean isTableWrite;
    private boolean isReceiptFailed;
    private boolean isDetaching;
    private int detachReason;
    private boolean isAbandoned;
    private long abandonedEnd;
    private long claimPosition = NO_POSITION;
    private long claimDeadlineNs;
    private int closeReason = OPEN;
    private int row = CounterTable.NO_ROW;
    private long published;
    private long delivered;
    private long refused;
    private long dropped;
    private long publishBackPressured;
    private long deliveryBackPressured;

    ClientSession(
        final CycleClock clock,
        final LocalNode localNode,
        final Topology topology,
        final MessageStore store,
        final PeerTable peers,
        final Settings settings,
        final EngineCounters counters,
        final ErrorHandler errorHandler,
        final Publisher publisher,
        final List<FragmentedPublication> longMessages,
        final OrderReserve reserve,
        final JournalCursor journalCursor,
        final MemberSource members,
        final ClientPort port)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.topology = topology;
        this.store = store;
        this.log = store.log();
        this.journal = store.journal();
        this.peers = peers;
        this.settings = settings;
        this.counters = counters;
        this.errorHandler = errorHandler;
        this.publisher = publisher;
        longMessage = new FragmentedPublication(clock, localNode, publisher, this, longMessages);
        this.port = port;
        this.members = members;
        this.journalCursor = journalCursor;
        claimTimeoutNs = settings.get(EngineOption.CLIENT_LIVENESS_TIMEOUT);
        publishLimit = settings.getInt(EngineOption.PUBLISH_LIMIT);
        stall = new Stall(claimTimeoutNs, log.capacity());
        publication = new RingReader(port.publication());
        receipts = new ReceiptMarks(publisher.receipts(), port);
        topics = new TopicFilter(port.topics());
        followsJournal = port.replays() && port.follows() && !topics.isEmpty();
        isReplaying = port.replays() && !followsJournal && !topics.isEmpty();
        delivery = newDelivery(reserve);
    }

    long id()
    {
        return port.id();
    }

    FragmentedPublication longMessage()
    {
        return longMessage;
    }

    /** Why this session is to be closed, or -1 while it is open. */
    int closeReason()
    {
        return closeReason;
    }

    /** Publishes the client's offers. Returns the amount of work done. */
    int drain()
    {
        if (closeReason != OPEN)
        {
            return 0;
        }

        final long before = longMessage.numberBefore();
        isReceiptFailed = false;
        final int count = publication.read(this, publishLimit);
        if (count == RingReader.CORRUPT)
        {
            onCorrupt();
            return 0;
        }
        if (count > 0)
        {
            receipts.add(
                isReceiptFailed ? ReceiptMarks.GIVEN_UP : before,
                publisher.lastNumber(),
                publication.position());
        }

        return isDetaching ? count + finish() : count;
    }

    @Override
    public Action onMessage(
        final int msgTypeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        // read once: the client may change it after the check
        final int flags = length < PublicationDescriptor.PAYLOAD_OFFSET ?
            0 : buffer.getInt(index + PublicationDescriptor.FLAGS_OFFSET);
        final boolean isPointToPoint = (flags & PublicationDescriptor.POINT_TO_POINT) != 0;
        final int payload = index + PublicationDescriptor.payloadOffset(flags);
        final int payloadLength = index + length - payload;
        if (msgTypeId != PublicationDescriptor.MESSAGE_TYPE_ID || payloadLength < 0 ||
            payloadLength > BatchFlyweight.MAX_PAYLOAD_LENGTH)
        {
            return refuse();
        }

        to = isPointToPoint ? buffer.getLong(payload - PublicationDescriptor.TO_LENGTH) : localNode.id();
        if ((flags & PublicationDescriptor.FRAGMENT) != 0)
        {
            return onPart(buffer, index, payload, payloadLength, flags);
        }
        if (payloadLength > BatchFlyweight.MAX_PAYLOAD_LENGTH - publisher.authenticatorLength())
        {
            return onUnprovable(buffer, index, payload, payloadLength, flags);
        }

        if (isPointToPoint && topology.isGone(to))
        {
            return publisher.refuse(port.id(), to) ? skip() : onNoRoom(false);
        }

        final Origin stream = isPointToPoint ? publisher.streamTo(localNode.id(), to) : localNode.origin();
        final boolean isBestEffort = !isPointToPoint && (flags & PublicationDescriptor.BEST_EFFORT) != 0;
        return append(stream, buffer, index, payload, payloadLength, isBestEffort) ?
            onAppended(payloadLength, true) : onNoRoom(isBestEffort);
    }

    private Action onPart(
        final MutableDirectBuffer buffer, final int index, final int part, final int partLength, final int flags)
    {
        final int length = partLength - FragmentFlyweight.HEADER_LENGTH;
        final int offset = length > 0 ? FragmentFlyweight.offsetInMessage(buffer, part) : -1;
        final int messageLength = length > 0 ? FragmentFlyweight.messageLength(buffer, part) : 0;
        return onPart(buffer, index, part, length, flags, offset, messageLength);
    }

    /** A message does not fit into a run with its proof: it is published in two parts. */
    private Action onUnprovable(
        final MutableDirectBuffer buffer, final int index, final int payload, final int length, final int flags)
    {
        final int half = FragmentFlyweight.BYTES_LENGTH;
        // the record's header, for which the part's is written
        final int part = payload - FragmentFlyweight.HEADER_LENGTH;
        final boolean isBegun = isHalfPublished && longMessage.isNext(half, length - half, length);
        isHalfPublished = false;
        final Action action = isBegun ? Action.CONTINUE : onPart(buffer, index, part, half, flags, 0, length);
        if (action != Action.CONTINUE)
        {
            return action;
        }

        final Action last = onPart(buffer, index, part + half, length - half, flags, half, length);
        isHalfPublished = last == Action.ABORT;
        return last;
    }

    /** Parts of a message that is not being published are left over: its beginning was dropped, skipped or refused. */
    private Action onPart(
        final MutableDirectBuffer buffer,
        final int index,
        final int part,
        final int length,
        final int flags,
        final int offset,
        final int messageLength)
    {
        final boolean isPointToPoint = (flags & PublicationDescriptor.POINT_TO_POINT) != 0;
        final boolean isBestEffort = !isPointToPoint && (flags & PublicationDescriptor.BEST_EFFORT) != 0;
        if (!longMessage.isNext(offset, length, messageLength))
        {
            longMessage.end();
            return isBestEffort ? drop() : refuse();
        }

        if (offset == 0 && !longMessage.begin(isPointToPoint, to) || publisher.isQueueLong())
        {
            return Action.ABORT;
        }
        if (longMessage.isRefused() || isPointToPoint && offset == 0 && topology.isGone(to))
        {
            if (offset == 0 && !publisher.refuse(port.id(), to))
            {
                return onNoRoom(false);
            }
            longMessage.onPassed(offset, length, messageLength, true);
            return skip();
        }
        final int partLength = FragmentFlyweight.HEADER_LENGTH + length;
        if (!append(longMessage.stream(), buffer, index, part, partLength, isBestEffort))
        {
            return onNoRoom(isBestEffort && offset == 0);
        }

        longMessage.onAppended(offset, length, messageLength);
        return onAppended(partLength, offset == 0);
    }

    private boolean append(
        final Origin stream,
        final MutableDirectBuffer buffer,
        final int index,
        final int payload,
        final int payloadLength,
        final boolean isBestEffort)
    {
        final int topic = buffer.getInt(index + PublicationDescriptor.TOPIC_OFFSET);
        final boolean isAppended = stream != null && !publisher.isLimited() &&
            publisher.append(stream, port.id(), topic, isBestEffort, buffer, payload, payloadLength);
        published += isAppended ? 1 : 0;
        isTableWrite = isAppended && topic == BatchFlyweight.TABLE_TOPIC && !stream.isPointToPoint();
        return isAppended;
    }

    private Action onAppended(final int length, final boolean isStart)
    {
        return isTableWrite ? storeEntry(length, isStart) : Action.CONTINUE;
    }

    private Action storeEntry(final int length, final boolean isStart)
    {
        final TableWriter.Result result = publisher.storeEntry(length);
        isReceiptFailed |= result != TableWriter.Result.ACCEPTED;
        if (port.id() == TablePublisher.ID)
        {
            // Peers need this node's member entry even if the local table is full.
            localNode.onEntryPublished(publisher.lastSequence(), isStart, isStart && publisher.isMemberEntry(length));
        }
        else if (result == TableWriter.Result.REJECTED)
        {
            publisher.removeLast(length);
            longMessage.end();
            published--;
            return refuse();
        }
        return Action.CONTINUE;
    }

    /** The client was told that the message is undeliverable. */
    private Action skip()
    {
        counters.add(CounterDescriptor.MESSAGES_POINT_TO_POINT, port.id() == TablePublisher.ID ? 0 : 1);
        published++;
        return Action.CONTINUE;
    }

    private Action onNoRoom(final boolean isDroppable)
    {
        if (isDroppable && !publisher.isLimited() && port.id() != TablePublisher.ID)
        {
            return drop();
        }

        counters.increment(CounterDescriptor.PUBLISH_BACK_PRESSURED);
        publishBackPressured++;
        return Action.ABORT;
    }

    private Action drop()
    {
        counters.increment(CounterDescriptor.BEST_EFFORT_DROPPED);
        dropped++;
        return Action.CONTINUE;
    }

    private Action refuse()
    {
        counters.increment(CounterDescriptor.PUBLICATIONS_REJECTED);
        refused++;
        isReceiptFailed = true;
        return Action.CONTINUE;
    }

    /** Whether the client has offered nothing more that could be read now. */
    boolean isDrained()
    {
        return publication.unread() == 0 || publication.isClaimOpen();
    }

    /**
     * Delivers accepted messages, and checks whether the log waits for this client for too long. Returns the number of
     * messages delivered.
     */
    int deliver()
    {
        receipts.onCycle();
        if (isDetaching || closeReason != OPEN)
        {
            return 0;
        }

        if ((isReplaying || followsJournal) && journal.isFailed())
        {
            closeReason = ClientPort.CLOSED_BY_ENGINE; // the client can continue with the journal of the next engine
            return 0;
        }
        if (isReplaying && port.isLiveRequested())
        {
            isReplaying = false;
            final long start = journalCursor.position();
            openRing();
            delivery = new ArrivalDelivery(clock, log, counters, port, ring, memberFeed, topics, start, start);
            port.onLive(journal.position());
        }

        if (memberFeed != null)
        {
            memberFeed.reconcile();
        }
        final int count = delivery.onCycle(RECORDS_PER_CYCLE);
        checkProgress();
        if (ring != null && ring.isCorrupt())
        {
            onCorrupt();
        }
        if (count == Delivery.BACK_PRESSURED)
        {
            final int increment = memberFeed.isAwaitingEntry() ? 0 : 1;
            counters.add(CounterDescriptor.DELIVERY_BACK_PRESSURED, increment);
            deliveryBackPressured += increment;
            return 0;
        }

        counters.add(CounterDescriptor.MESSAGES_DELIVERED, count);
        delivered += count;
        return count;
    }

    Delivery delivery()
    {
        return delivery;
    }

    /**
     * Ends deliveries. What the client offered is still published, however long the log or the peers let it wait. Only
     * a claim that it left open has a deadline.
     */
    void detach(final int reason)
    {
        if (!isDetaching)
        {
            isDetaching = true;
            detachReason = reason;
            delivery.close();
        }
    }

    /** The engine leaves: detaches the client, and tells it at once to offer nothing more. */
    void leave()
    {
        if (!isDetaching)
        {
            port.onClosing(ClientPort.CLOSED_BY_ENGINE);
        }
        claimTimeoutNs = LAST_CLAIM_NS;
        claimPosition = NO_POSITION;
        detach(ClientPort.CLOSED_BY_ENGINE);
    }

    /** Ends it at once: the engine leaves, and nobody needs what this client offered and has not published. */
    void discard()
    {
        final ControlledMessageHandler handler = (typeId, buffer, index, length) -> Action.CONTINUE;
        while (publication.read(handler, Integer.MAX_VALUE) > 0)
        {
            // up to the end of the ring, then from its beginning
        }
        close(ClientPort.CLOSED_BY_ENGINE);
    }

    /**
     * The client is dead: detaches it, and skips the claims that it left open at once. One that had detached before is
     * not counted as silent.
     */
    void abandon()
    {
        if (!isDetaching)
        {
            counters.increment(CounterDescriptor.CLIENT_TIMEOUTS);
        }
        detach(ClientPort.CLOSED_TIMED_OUT);
        passClaims();
    }

    /** The client wrote invalid data. */
    private void onCorrupt()
    {
        if (closeReason == OPEN)
        {
            closeReason = ClientPort.CLOSED_CORRUPT;
            counters.increment(CounterDescriptor.CLIENTS_CORRUPT);
            final boolean isNamed = counters.get(CounterDescriptor.CLIENTS_CORRUPT) <= MAX_NAMED;
            errorHandler.onError(new IllegalStateException(
                (isNamed ? "client " + port.id() : "another client") + ": corrupt ring buffer"));
        }
    }

    /** Takes a row in the table of clients, if one is free. */
    void takeRow()
    {
        final CounterTable table = counters.table(CounterScope.CLIENT);
        row = table.firstFree();
        if (row != CounterTable.NO_ROW)
        {
            table.take(row, port.label());
        }
    }

    /** Updates the row of this client. */
    void show()
    {
        if (row == CounterTable.NO_ROW || closeReason != OPEN)
        {
            return;
        }

        final CounterTable table = counters.table(CounterScope.CLIENT);
        final long position = delivery.cursor().position();
        final boolean isWaiting = !isDetaching && position >= 0;
        table.begin(row, port.id());
        table.set(row, CounterDescriptor.CLIENT_PUBLISHED, published);
        table.set(row, CounterDescriptor.CLIENT_DELIVERED, delivered);
        table.set(row, CounterDescriptor.CLIENT_REJECTED, refused);
        table.set(row, CounterDescriptor.CLIENT_DROPPED, dropped);
        table.set(row, CounterDescriptor.CLIENT_PUBLISH_BACK_PRESSURED, publishBackPressured);
        table.set(row, CounterDescriptor.CLIENT_DELIVERY_BACK_PRESSURED, deliveryBackPressured);
        table.set(row, CounterDescriptor.CLIENT_PUBLICATION_USED, publication.unread());
        table.set(row, CounterDescriptor.CLIENT_PUBLICATION_LENGTH, port.publication().capacity());
        table.set(row, CounterDescriptor.CLIENT_DELIVERY_USED, ring == null ? 0 : ring.used());
        table.set(row, CounterDescriptor.CLIENT_DELIVERY_LENGTH, port.delivery().capacity());
        table.set(row, CounterDescriptor.CLIENT_LAG, isWaiting ? log.head() - position : 0);
        table.set(row, CounterDescriptor.CLIENT_STALLED, stall.durationNs(clock.nowNs()));
        table.end(row);
    }

    /** Releases the client's memory, and counts the offers left in it. */
    void close(final int reason)
    {
        try
        {
            port.onClosing(reason);
            detach(reason);
            final int unread = publication.unread();
            counters.add(CounterDescriptor.PUBLICATIONS_ABANDONED, unread);
            if (reason == ClientPort.CLOSED_BY_ENGINE && unread > 0)
            {
                abandonMessages();
            }
            counters.table(CounterScope.CLIENT).free(row);
        }
        finally
        {
            port.onClosed(reason);
        }
    }

    /** The engine closes: counts the unpublished messages. A ring is read to its end, then from its beginning. */
    private void abandonMessages()
    {
        final ControlledMessageHandler handler = (msgTypeId, buffer, index, length) ->
        {
            counters.increment(CounterDescriptor.CLOSE_ABANDONED);
            return Action.CONTINUE;
        };
        if (publication.read(handler, Integer.MAX_VALUE) > 0)
        {
            publication.read(handler, Integer.MAX_VALUE);
        }
    }

    private Delivery newDelivery(final OrderReserve reserve)
    {
        final long head = log.head();
        if (topics.isEmpty() || isReplaying)
        {
            return new NoDelivery();
        }

        openRing();
        if (followsJournal)
        {
            // only gaps and membership events, which the journal lacks
            return new ArrivalDelivery(
                clock, log, counters, port, ring, memberFeed, new TopicFilter(new int[0]), head, head);
        }

        final long start = port.fromRetained() ? log.tail() : head;
        return port.isOrdered() ?
            new OrderedDelivery(clock, localNode, store, counters, reserve, port, ring, memberFeed, topics) :
            new ArrivalDelivery(clock, log, counters, port, ring, memberFeed, topics, head, start);
    }

    private void openRing()
    {
        ring = new DeliveryRing(port.delivery());
        memberFeed = new MemberFeed(
            clock, localNode, store, peers, settings, members, ring, port.replays() || port.isReattaching());
        memberFeed.writeUpTo(0, true); // the first poll finds the present members
    }

    void onMemberChange(final MemberChange change)
    {
        if (memberFeed != null)
        {
            memberFeed.onChange(change);
        }
    }

    private void checkProgress()
    {
        final long position = delivery.cursor().position();
        final boolean isFull = store.shortage() == Shortage.FULL;
        final boolean isBlocking = store.shortage() != Shortage.NONE &&
            log.isBlockedBy(delivery.cursor()) && !delivery.skip(isFull);
        if (stall.onCycle(isBlocking, position, clock.nowNs()))
        {
            closeReason = ClientPort.CLOSED_TOO_SLOW;
            counters.increment(CounterDescriptor.SLOW_CLIENTS_DISCONNECTED);
        }
    }

    /** Skips claims from now on, and ignores later offers, so that this comes to an end. */
    private void passClaims()
    {
        if (!isAbandoned)
        {
            isAbandoned = true;
            abandonedEnd = publication.position() + publication.unread();
        }
    }

    /** Checks whether all offers of a leaving client are published, and skips claims that will never be committed. */
    private int finish()
    {
        if (publication.unread() == 0 || isAbandoned && publication.position() - abandonedEnd >= 0)
        {
            // while the engine leaves, a client still hears which of its messages every node has
            final boolean isWaiting = detachReason == ClientPort.CLOSED_BY_ENGINE && receipts.isAnyOpen() &&
                log.unackedLength() > 0 && peers.livePeerCount() > 0;
            closeReason = isWaiting ? OPEN : detachReason;
            return 0;
        }
        if (!publication.isClaimOpen() || !isClaimOverdue())
        {
            return 0;
        }

        passClaims();
        final int skipped = publication.skipClaim();
        if (skipped == RingReader.CORRUPT)
        {
            onCorrupt();
            return 0;
        }

        counters.add(CounterDescriptor.PUBLICATIONS_ABANDONED, skipped);
        return 1;
    }

    private boolean isClaimOverdue()
    {
        if (!isAbandoned && claimPosition != publication.position())
        {
            claimPosition = publication.position();
            claimDeadlineNs = clock.nowNs() + claimTimeoutNs;
        }

        return isAbandoned || claimDeadlineNs - clock.nowNs() <= 0;
    }
}
