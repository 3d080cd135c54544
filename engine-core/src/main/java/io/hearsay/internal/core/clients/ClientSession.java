package io.hearsay.internal.core.clients;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Env;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.push.FragmentedPublication;
import io.hearsay.internal.core.push.Publisher;
import io.hearsay.internal.core.reliability.BroadcastStream;
import io.hearsay.internal.core.rings.RingReader;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.MessageJournal;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.ControlledMessageHandler.Action;

/**
 * Manages one attached client. The session publishes the client's messages through a {@link ClientPublication} and
 * delivers incoming messages. A client is disconnected if its unread messages keep the message log full for too long.
 * Data written by the client is untrusted, and the work per duty cycle is bounded.
 */
final class ClientSession
{
    private static final int RECORDS_PER_CYCLE = 256;
    private static final int OPEN = -1;
    private static final String TOO_SLOW_ERROR = "Disconnected a client that polled too slowly, because its unread " +
        "messages kept the log full for hearsay.clientLivenessTimeout. Poll more often, or attach as an observer.";

    /** Time that a client gets at engine shutdown to commit a ring buffer record that it is still writing. */
    private static final long SHUTDOWN_CLAIM_TIMEOUT_NS = 10 * CycleClock.MS_NS;

    /**
     * The number of "corrupt ring buffer" errors that are logged with a client ID. Later errors omit the ID, because
     * each distinct error message takes a separate entry in the fixed-size error log.
     */
    private static final int MAX_LOGGED_IDS = 20;

    private final CycleClock clock;
    private final MessageStore store;
    private final MessageLog log;
    private final MessageJournal journal;
    private final BroadcastStream broadcast;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final ClientPort port;
    private final RingReader reader;
    private final OpenClaim claim;
    private final ReceiptMarks receipts;
    private final ClientPublication publication;
    private final JournalCursor journalCursor;
    private final StallDetector stall;
    private final ArrayList<ClientSession> predecessors = new ArrayList<>();

    /** True if the client reads the broadcasts from the journal's files. */
    private final boolean followsJournal;

    /** The delivery ring and its writer, which are null if the client only publishes. */
    private final DeliveryRing ring;
    private final Delivery delivery;

    /** Is set while the engine is shutting down and still delivers messages to the client. */
    private FinalDelivery finalDelivery;
    private boolean hasMissedFinalMessages;
    private boolean isPublished;
    private long claimTimeoutNs;
    private boolean isDetaching;
    private int detachReason;
    private boolean isAbandoned;
    private long abandonedEnd;
    private int closeReason = OPEN;
    private int row = CounterTable.NO_ROW;
    private long delivered;

    ClientSession(
        final Env env,
        final LocalNode localNode,
        final Topology topology,
        final MessageStore store,
        final Publisher publisher,
        final JournalCursor journalCursor,
        final MemberSource members,
        final ClientPort port)
    {
        clock = env.clock();
        this.store = store;
        this.log = store.log();
        this.journal = store.journal();
        counters = env.counters();
        errorHandler = env.errorHandler();
        this.port = port;
        this.journalCursor = journalCursor;
        claimTimeoutNs = env.settings().get(EngineOption.CLIENT_LIVENESS_TIMEOUT);
        stall = new StallDetector(claimTimeoutNs, log.capacity());
        reader = new RingReader(port.publication());
        claim = new OpenClaim(env.clock(), reader);
        broadcast = publisher.streams().broadcast();
        receipts = new ReceiptMarks(broadcast, port);
        publication = new ClientPublication(env, localNode, topology, publisher, port, reader, receipts);
        final TopicFilter topics = new TopicFilter(port.topics());
        followsJournal = port.replays() && !topics.isEmpty();
        ring = topics.isEmpty() ? null : new DeliveryRing(port.delivery());
        delivery = ring == null ? null : new Delivery(env, log, port, ring, members, topics);
    }

    long id()
    {
        return port.id();
    }

    FragmentedPublication fragmented()
    {
        return publication.fragmented();
    }

    /** Returns the reason code for closing this client session, or -1 if the session should stay open. */
    int closeReason()
    {
        return closeReason;
    }

    /** Returns true if the engine has disconnected the client, which may reattach while this session is draining. */
    boolean isEvicted()
    {
        return isDetaching &&
            (detachReason == ClientPort.CLOSED_TOO_SLOW || detachReason == ClientPort.CLOSED_TIMED_OUT);
    }

    /** Delays publishing until the given sessions have closed. */
    void publishAfter(final List<ClientSession> sessions)
    {
        predecessors.addAll(sessions);
    }

    /** Publishes messages from the client's publication ring. Returns the amount of work done. */
    int drain()
    {
        if (!predecessors.isEmpty())
        {
            predecessors.removeIf((session) -> session.closeReason != OPEN);
        }
        if (closeReason != OPEN || !predecessors.isEmpty())
        {
            return 0;
        }

        final int count = publication.drain();
        if (count == RingReader.CORRUPT)
        {
            onCorrupt();
            return 0;
        }

        return isDetaching ? count + finish() : count;
    }

    /**
     * Delivers messages to the client and returns the work done. Also marks the session for closing if the client's
     * unread messages have kept the log full for too long.
     */
    int deliver()
    {
        receipts.onCycle();
        final long end = journalCursor == null ? log.head() : journalCursor.deliveryLimit();
        if (finalDelivery != null && !finalDelivery.onCycle())
        {
            detach(detachReason);
        }
        if (delivery == null || isDetaching && finalDelivery == null || closeReason != OPEN)
        {
            return 0;
        }

        if (followsJournal && journal.isFailed())
        {
            // Disconnect the client, because the journal that it reads has failed. The client can resume after the
            // engine restarts.
            closeReason = ClientPort.CLOSED_BY_ENGINE;
            return 0;
        }
        final long position = delivery.cursor().position();
        final int count = delivery.onCycle(RECORDS_PER_CYCLE, end);
        checkProgress(Math.max(end, delivery.cursor().position()));
        if (ring.isCorrupt())
        {
            onCorrupt();
        }
        if (count == Delivery.BACK_PRESSURED)
        {
            counters.increment(CounterDescriptor.DELIVERY_BACK_PRESSURED);
            return 0;
        }

        counters.add(CounterDescriptor.MESSAGES_DELIVERED, count);
        delivered += count;
        // Skipping records that the client does not want is also work.
        return count == 0 && delivery.cursor().position() != position && !delivery.isIdle() ? 1 : count;
    }

    /** Wakes the client if it is waiting for anything that this cycle has done. */
    void flush()
    {
        port.flush();
    }

    /** Returns the time at which this session has work, unless the client wakes the agent earlier. */
    long deadlineNs()
    {
        return Math.min(publicationDeadlineNs(), isDetaching ? clock.retryNs() : deliveryDeadlineNs());
    }

    private long publicationDeadlineNs()
    {
        if (reader.isEmpty())
        {
            return CycleClock.NEVER;
        }
        if (reader.isAborted() || !predecessors.isEmpty())
        {
            return clock.retryNs();
        }
        return reader.isRecordCommitted() ? clock.nowNs() : claim.nextCheckNs();
    }

    private long deliveryDeadlineNs()
    {
        if (delivery == null)
        {
            return CycleClock.NEVER;
        }
        return ring.isBlocked() ? stall.deadlineNs() : delivery.isIdle() ? CycleClock.NEVER : clock.retryNs();
    }

    /**
     * Starts detaching the client, and stops delivering messages to it. The engine still publishes every message that
     * the client has finished writing, even under prolonged back pressure. A partly written message is skipped after a
     * timeout.
     */
    void detach(final int reason)
    {
        if (!isDetaching)
        {
            isDetaching = true;
            detachReason = reason;
            claim.reset();
            if (delivery != null)
            {
                delivery.close();
            }
        }
        else if (finalDelivery != null)
        {
            hasMissedFinalMessages = reason == ClientPort.CLOSED_BY_ENGINE && finalDelivery.reportBacklog(errorHandler);
            finalDelivery = null;
            delivery.close();
        }
    }

    /** Detaches the client at engine shutdown. The client is immediately notified that it must stop publishing. */
    void leave()
    {
        if (!isDetaching)
        {
            port.onClosing(ClientPort.CLOSED_BY_ENGINE);
            if (journal == null || ring == null || followsJournal || port.isObserver())
            {
                detach(ClientPort.CLOSED_BY_ENGINE);
            }
            else
            {
                isDetaching = true;
                detachReason = ClientPort.CLOSED_BY_ENGINE;
                finalDelivery = new FinalDelivery(clock, delivery, ring);
            }
        }
        claimTimeoutNs = SHUTDOWN_CLAIM_TIMEOUT_NS;
        claim.reset();
    }

    /** Returns true if the session remains open only to deliver messages during the shutdown. */
    boolean isPublished()
    {
        return isPublished;
    }

    int readAheadLength()
    {
        return isDetaching || ring == null || port.isObserver() ? 0 : Math.max(0, port.readAheadLength());
    }

    boolean hasFinalBacklog()
    {
        return finalDelivery != null && finalDelivery.hasBacklog();
    }

    /**
     * Detaches a dead client. Ring buffer records that the client never finished writing are skipped without waiting.
     * Increments {@code client-timeouts} unless the client had already detached.
     */
    void abandon()
    {
        if (!isDetaching)
        {
            counters.increment(CounterDescriptor.CLIENT_TIMEOUTS);
        }
        detach(ClientPort.CLOSED_TIMED_OUT);
        skipOpenClaims();
    }

    private void onCorrupt()
    {
        if (closeReason == OPEN)
        {
            closeReason = ClientPort.CLOSED_CORRUPT;
            counters.increment(CounterDescriptor.CLIENTS_REJECTED);
            final boolean includesId = counters.get(CounterDescriptor.CLIENTS_REJECTED) <= MAX_LOGGED_IDS;
            errorHandler.onError(new IllegalStateException(
                "Disconnected " + (includesId ? "client " + port.id() : "another client") +
                ": corrupt ring buffer. Restart the client and check that no other process writes to its file."));
        }
    }

    /** Allocates a row in the client status table, if a row is free. */
    void allocateStatusRow()
    {
        final CounterTable table = counters.table(CounterScope.CLIENT);
        row = table.firstFree();
        if (row != CounterTable.NO_ROW)
        {
            table.allocate(row, port.label());
        }
    }

    /** Writes this client's counters to its status row. */
    void updateStatus()
    {
        if (row == CounterTable.NO_ROW || closeReason != OPEN)
        {
            return;
        }

        final CounterTable table = counters.table(CounterScope.CLIENT);
        table.begin(row, port.id());
        table.set(row, CounterDescriptor.CLIENT_DELIVERED, delivered);
        table.set(
            row, CounterDescriptor.CLIENT_LAG,
            isDetaching || delivery == null ? 0 : log.head() - delivery.cursor().position());
        table.set(row, CounterDescriptor.CLIENT_STALLED, stall.durationNs(clock.nowNs()));
        table.end(row);
    }

    /** Closes the session, counts any unpublished bytes as abandoned, and releases the client's ring buffers. */
    void close(final int reason)
    {
        try
        {
            port.onClosing(reason);
            detach(reason);
            final int unread = reader.unread();
            counters.add(CounterDescriptor.PUBLICATIONS_ABANDONED, unread);
            if (reason == ClientPort.CLOSED_BY_ENGINE && unread > 0)
            {
                abandonMessages();
            }
            counters.table(CounterScope.CLIENT).free(row);
        }
        finally
        {
            port.onClosed(hasMissedFinalMessages ? ClientPort.CLOSED_WITH_BACKLOG : reason);
        }
    }

    /**
     * Counts the messages that remain unpublished in the client's ring buffer at shutdown. A read stops at the end of
     * the buffer, so a second read is needed if the messages wrap around.
     */
    private void abandonMessages()
    {
        final ControlledMessageHandler handler = (msgTypeId, buffer, index, length) ->
        {
            counters.increment(CounterDescriptor.CLOSE_ABANDONED);
            return Action.CONTINUE;
        };
        if (reader.read(handler, Integer.MAX_VALUE) > 0)
        {
            reader.read(handler, Integer.MAX_VALUE);
        }
    }

    /** Disconnects a slow client. A client that has read everything up to {@code end} is not slow. */
    private void checkProgress(final long end)
    {
        final int readAhead = readAheadLength();
        final long position = delivery.cursor().position() - readAhead;
        final boolean isBlocking = store.isBlockedBy(delivery.cursor()) ||
            store.isShort() && readAhead > log.capacity() / 4;
        if (stall.onCycle(isBlocking, position, end, clock.nowNs()))
        {
            // The messages that the client has already offered are still published.
            port.onClosing(ClientPort.CLOSED_TOO_SLOW);
            detach(ClientPort.CLOSED_TOO_SLOW);
            counters.increment(CounterDescriptor.SLOW_CLIENTS_DISCONNECTED);
            errorHandler.onError(new IllegalStateException(TOO_SLOW_ERROR));
        }
    }

    /**
     * Stops waiting for ring buffer records that the client reserved but never finished writing. The client's session
     * will close once the engine has read the data that is in the ring buffer now, even if the client writes more.
     */
    private void skipOpenClaims()
    {
        if (!isAbandoned)
        {
            isAbandoned = true;
            abandonedEnd = reader.position() + reader.unread();
        }
    }

    /**
     * Marks the session of a detaching client as ready to close, once the engine has read all of the client's queued
     * messages. Skips any message that the client started writing but did not commit before the timeout.
     */
    private int finish()
    {
        if (reader.unread() == 0 || isAbandoned && reader.position() - abandonedEnd >= 0)
        {
            // If the engine is shutting down, delay closing this client for as long as peers may still acknowledge the
            // client's messages.
            final boolean isWaiting = detachReason == ClientPort.CLOSED_BY_ENGINE && receipts.hasPending() &&
                !broadcast.members().isEmpty();
            isPublished = !isWaiting;
            closeReason = isWaiting || finalDelivery != null ? OPEN : detachReason;
            return 0;
        }
        if (!reader.isClaimOpen() || !isAbandoned && claim.onOpen() < claimTimeoutNs)
        {
            return 0;
        }

        skipOpenClaims();
        final int skipped = reader.skipClaim();
        if (skipped == RingReader.CORRUPT)
        {
            onCorrupt();
            return 0;
        }

        counters.add(CounterDescriptor.PUBLICATIONS_ABANDONED, skipped);
        return 1;
    }
}
