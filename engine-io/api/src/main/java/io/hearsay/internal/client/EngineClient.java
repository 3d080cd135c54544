package io.hearsay.internal.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.hearsay.Member;
import io.hearsay.NodeClosedException;
import io.hearsay.NotAuthorizedException;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageClaim;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.ResponseHandler;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.Permissions;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.EventSource;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.shm.ClientEvents;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.JvmFlags;
import io.hearsay.internal.shm.ReceiptOutcome;
import io.hearsay.internal.status.Limit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.shm.ClientFileDescriptor.MAIN_RING;

/**
 * Implements {@link GossipClient}, and adds the operations that the typed API needs. A node creates its client before
 * its engine exists, so construction and {@link #start} are separate steps. Until the second step, every method that
 * needs the engine throws an exception.
 */
public final class EngineClient implements GossipClient
{
    /** Result of {@link #tableGeneration()}: changes cannot be detected without accessing shared memory. */
    public static final long NO_GENERATION = -1;

    /** Is null until the client has started. Writing this field publishes the three waits. */
    private volatile Attachment attachment;
    private Wait spaceWait;
    private Wait receiptWait;
    private Wait deliveryWait;

    /** The counter that an engine in this process increments whenever it replaces a value, or null. */
    private volatile AtomicLong tableGeneration;
    private volatile boolean isCloseCalled;
    private final LongSupplier settledPosition = this::settledPosition;
    /**
     * The handler most recently passed to {@link #poll}. Its {@link ControlledMessageHandler} wrapper is reused until a
     * different handler is passed.
     */
    private MessageHandler uncontrolled;
    private ControlledMessageHandler controlled;

    /** Creates a started client, whose heartbeats are sent in the background unless the context disables that. */
    public static EngineClient connect(final Path directory, final ClientContext context, final Host host)
    {
        JvmFlags.require();
        AttachOptions.validate(context);
        final Attachment attachment =
            new Attachment(directory, context, new MemberMap(context.memberHandler()), host, true, false);
        final EngineClient client = new EngineClient();
        client.start(attachment, null);
        if (!context.isManualKeepAlive() &&
            !host.tryRun(attachment::doWork, attachment::heartbeatDelayNs, attachment::close))
        {
            ClientHeartbeat.add(attachment);
        }

        return client;
    }

    /**
     * Makes this client usable. The caller must ensure that a thread sends the client's heartbeats.
     *
     * @param generation the generation counter of the engine's table, or null if the engine may be in another process.
     */
    public void start(final Attachment newAttachment, final AtomicLong generation)
    {
        spaceWait = newAttachment.newWait(ClientEvents.SPACE);
        receiptWait = newAttachment.newWait(ClientEvents.RECEIPT);
        deliveryWait = newAttachment.newWait(ClientEvents.DELIVERY);
        tableGeneration = generation;
        attachment = newAttachment;
    }

    public boolean isStarted()
    {
        return attachment != null;
    }

    /** Returns true if the client has been neither started nor closed. */
    public boolean isNew()
    {
        return attachment == null && !isCloseCalled;
    }

    /** Throws an exception unless the client has started. It may have been closed since. */
    public void requireStarted()
    {
        attachment();
    }

    /** Throws a {@link NodeClosedException} if {@link #close()} has been called. */
    public void requireNotClosed()
    {
        if (isCloseCalled)
        {
            throw new NodeClosedException("The node is closed.");
        }
    }

    Attachment attachment()
    {
        final Attachment started = attachment;
        if (started == null)
        {
            requireNotClosed();
            throw new IllegalStateException("The node has not been started. Call start() first.");
        }
        return started;
    }

    @Override
    public MessageClaim newClaim()
    {
        return new RingClaim();
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return offer(buffer, offset, length, 0, RELIABLE);
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length, final int topic)
    {
        return offer(buffer, offset, length, topic, RELIABLE);
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length, final int topic, final int flags)
    {
        attachment().current().requirePublish(topic, buffer, offset, length);
        return attachment().offer(MAIN_RING, buffer, offset, length, topic, flags);
    }

    @Override
    public long offer(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic,
        final int flags,
        final long timeoutNs)
    {
        final long startNs = spaceWait.host().nanoTime();
        long token = Wait.FIRST;
        long result = offer(buffer, offset, length, topic, flags);
        while ((result == BACK_PRESSURED || result == NOT_CONNECTED) && token != Wait.EXPIRED)
        {
            token = spaceWait.pause(token, startNs, timeoutNs);
            attachment().keepAlive();
            result = offer(buffer, offset, length, topic, flags);
        }

        return result;
    }

    @Override
    public int maxMessageLength()
    {
        return attachment().current().main.maxMessageLength();
    }

    @Override
    public long tryClaim(final int length, final MessageClaim claim)
    {
        return tryClaim(length, 0, RELIABLE, claim);
    }

    @Override
    public long tryClaim(final int length, final int topic, final int flags, final MessageClaim claim)
    {
        if (length < 0)
        {
            throw new IllegalArgumentException("The claim length must not be negative: " + length + ".");
        }

        return attachment().tryClaim(length, topic, flags, (RingClaim)claim);
    }

    @Override
    public boolean awaitConfirmed(final long position, final long timeoutNs)
    {
        receiptWait.await(position, timeoutNs, settledPosition);
        return isConfirmed(position);
    }

    @Override
    public boolean isConfirmed(final long position)
    {
        return ReceiptOutcome.isConfirmed(outcome(MAIN_RING, position));
    }

    @Override
    public int memberCount(final long position)
    {
        return ReceiptOutcome.memberCount(outcome(MAIN_RING, position));
    }

    @Override
    public int memberCount(final long firstPosition, final long lastPosition)
    {
        if (firstPosition > lastPosition)
        {
            throw new IllegalArgumentException(
                "The first position " + firstPosition + " must not be above the last position " + lastPosition + ".");
        }

        return ReceiptOutcome.memberCount(attachment().current().main.outcome(firstPosition, lastPosition));
    }

    @Override
    public int minMembers()
    {
        return attachment().current().minMembers();
    }

    /** Throws a {@link NotAuthorizedException} unless the rules let this node send a payload on a topic. */
    public void requirePublish(final int topic, final DirectBuffer payload)
    {
        attachment().current().requirePublish(topic, payload, 0, payload.capacity());
    }

    /** Returns the reason why an identity, or this node for null, may not serve an endpoint, or else null. */
    public NotAuthorizedException checkServer(final String identity, final String endpoint)
    {
        final ClientConnection connection = attachment().current();
        final Permissions permissions = connection.permissionsOf(identity);
        return permissions == null || permissions.mayServe(endpoint) ?
            null : connection.rules.servingViolation(identity, endpoint);
    }

    /** Returns true if the rules let an identity serve an endpoint. */
    public boolean mayServe(final String identity, final String endpoint)
    {
        final Permissions permissions = attachment().current().permissionsOf(identity);
        return permissions == null || permissions.mayServe(endpoint);
    }

    /** Lets the engine count and log a member that advertises an endpoint which it may not serve. */
    public void reportUnauthorizedServer(final long nodeId, final String endpoint)
    {
        offerAuthorized(
            nodeId, new UnsafeBuffer(endpoint.getBytes(StandardCharsets.UTF_8)), BatchFlyweight.MEMBER_TOPIC);
    }

    /** Returns true while a restarted engine may not have reached the members that this client still lists. */
    public boolean isRejoining()
    {
        return (attachment().polled() != attachment().current() || attachment().members().isRejoining()) &&
            !reservedTable(TableLimits.RESERVED_PREFIX).awaitInitialSync(0);
    }

    /** Offers a point-to-point message that was authorized when it was queued. */
    public long offerAuthorized(final long nodeId, final DirectBuffer payload, final int topic)
    {
        return attachment().offerTo(nodeId, Requests.EMPTY, payload, 0, payload.capacity(), topic);
    }

    /** Offers a reliable broadcast, which was authorized when it was queued, to one of the publication rings. */
    public long offer(final int ring, final DirectBuffer payload, final int topic)
    {
        return attachment().offer(ring, payload, 0, payload.capacity(), topic, RELIABLE);
    }

    /** Returns the {@link ReceiptOutcome} of the message that ends at a position of a publication ring. */
    public int outcome(final int ring, final long position)
    {
        return attachment().current().publications.get(ring).outcome(position, position);
    }

    /** Returns the position up to which the engine has read a publication ring. */
    public long publishedPosition(final int ring)
    {
        return attachment().current().publications.get(ring).publishedPosition();
    }

    /** Returns true if the engine has no space for further point-to-point messages to a node. */
    public boolean isCongested(final long nodeId)
    {
        return attachment().current().pointToPoint.isCongested(nodeId);
    }

    private long settledPosition()
    {
        attachment().keepAlive();
        return attachment().isTerminated() ? Wait.CLOSED : Math.max(confirmedPosition(), unconfirmedPosition());
    }

    @Override
    public long confirmedPosition()
    {
        return attachment().current().main.confirmedPosition();
    }

    @Override
    public long unconfirmedPosition()
    {
        return attachment().current().main.unconfirmedPosition();
    }

    @Override
    public SharedTable table(final String name)
    {
        TableLimits.requireValidName(name);
        return reservedTable(name);
    }

    /** Opens a table, even if its name is reserved. */
    public ClientTable reservedTable(final String name)
    {
        return new ClientTable(attachment(), name, attachment().newWait(ClientEvents.TABLE));
    }

    @Override
    public long offerTo(final long nodeId, final DirectBuffer buffer, final int offset, final int length)
    {
        return offerTo(nodeId, buffer, offset, length, 0);
    }

    @Override
    public long offerTo(
        final long nodeId, final DirectBuffer buffer, final int offset, final int length, final int topic)
    {
        attachment().current().requirePublish(topic, buffer, offset, length);
        return attachment().offerTo(nodeId, Requests.EMPTY, buffer, offset, length, topic);
    }

    @Override
    public boolean awaitSpace(final long timeoutNs)
    {
        final long startNs = spaceWait.host().nanoTime();
        final long position = attachment().current().main.publishedPosition();
        for (long token = Wait.FIRST; token != Wait.EXPIRED && !attachment().isTerminated();)
        {
            if (attachment().current().main.hasFreedSpaceSince(position))
            {
                return true;
            }
            token = spaceWait.pause(token, startNs, timeoutNs);
            attachment().keepAlive();
        }

        return false;
    }

    @Override
    public long request(
        final long nodeId,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic,
        final long timeoutNs,
        final ResponseHandler handler)
    {
        final ClientConnection connection = attachment().current();
        if (!connection.rules.isEmpty())
        {
            requireServer(connection, nodeId, topic, buffer, offset, length);
        }
        return requestAuthorized(nodeId, buffer, offset, length, topic, timeoutNs, handler);
    }

    /** The polled members are cheaper to read than the engine's list, but a client need not poll before it asks. */
    private void requireServer(
        final ClientConnection connection,
        final long nodeId,
        final int topic,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        final String polled = attachment().members().identityOf(nodeId);
        final String identity = polled != null ? polled :
            connection.view.members(nodeId).stream().map(Member::identity).findAny().orElse(null);
        // The engine reports a request to an unknown node as undeliverable.
        final Permissions permissions = identity == null ? null : connection.permissionsOf(identity);
        if (permissions != null && !permissions.mayServe(topic, buffer, offset, length))
        {
            throw connection.rules.servingViolation(identity, Permissions.nameOf(topic, buffer, offset, length));
        }
    }

    /** Offers a request whose server was authorized when the request was queued. */
    public long requestAuthorized(
        final long nodeId,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic,
        final long timeoutNs,
        final ResponseHandler handler)
    {
        final long id = attachment().requests().register(nodeId, timeoutNs, handler);
        long result = CLOSED;
        try
        {
            result = attachment().offerTo(
                nodeId, Requests.requestHeader(id, topic, timeoutNs), buffer, offset, length, Requests.REQUEST_TOPIC);
            return result;
        }
        finally
        {
            if (result < 0)
            {
                attachment().requests().cancel(nodeId, id);
            }
        }
    }

    @Override
    public long respond(final MessageHeader request, final DirectBuffer buffer, final int offset, final int length)
    {
        return attachment().requests().respond(request, Requests.STATUS_OK, buffer, offset, length);
    }

    /** Sends a response whose body starts with a header block. */
    public long respondWithHeaders(final MessageHeader request, final DirectBuffer body)
    {
        return attachment().requests().respond(request, Requests.STATUS_OK_WITH_HEADERS, body, 0, body.capacity());
    }

    @Override
    public long failRequest(final MessageHeader request, final String reason)
    {
        return attachment().requests().fail(request, reason);
    }

    @Override
    public long declineRequest(final MessageHeader request)
    {
        return declineRequest(request, "");
    }

    public int maxResponseLength()
    {
        return maxMessageLength() - Requests.RESPONSE_HEADER_LENGTH;
    }

    /** Declines a request, and tells the requester why. */
    public long declineRequest(final MessageHeader request, final String reason)
    {
        return attachment().requests().decline(request, reason);
    }

    /**
     * Returns an offer that tells a node that this client executes no more requests than it has received so far. Only
     * the polling thread may call this method.
     */
    public LongSupplier closingNotice(final long nodeId)
    {
        final Requests requests = attachment().requests();
        final long lastId = requests.lastReceivedId(nodeId);
        return () -> requests.announceClosing(nodeId, lastId);
    }

    /** Notifies a node that this client is discarding its one-way messages. Returns false if the offer fails. */
    public boolean announceUndelivered(final long nodeId)
    {
        return attachment().requests().announce(nodeId, Requests.STATUS_UNDELIVERED, 0) > 0;
    }

    /** Gives all members a gap for broadcasts that this client has accepted, but will not pass to its engine. */
    public void announceAbandoned(final int count)
    {
        members().stream().filter(Member::isPresent)
            .forEach(member -> attachment().requests().announce(member.nodeId(), Requests.STATUS_ABANDONED, count));
    }

    /** Returns true if a node has announced that it executes no more requests. */
    public boolean isClosing(final long nodeId)
    {
        return attachment().requests().isClosing(nodeId);
    }

    public boolean hasPendingRequests()
    {
        return attachment().requests().hasPending();
    }

    @Override
    public int poll(final MessageHandler handler, final int limit)
    {
        if (handler != uncontrolled)
        {
            // Cache the handler's wrapper object, so that repeated polls with the same handler do not allocate.
            uncontrolled = handler;
            controlled = acceptAll(handler);
        }

        return controlledPoll(controlled, limit);
    }

    static ControlledMessageHandler acceptAll(final MessageHandler handler)
    {
        return (buffer, offset, length, header) ->
        {
            handler.onMessage(buffer, offset, length, header);
            return ControlledMessageHandler.Action.CONTINUE;
        };
    }

    @Override
    public int controlledPoll(final ControlledMessageHandler handler, final int limit)
    {
        attachment().requests().onPoll();
        return attachment().poll(handler, limit);
    }

    @Override
    public boolean awaitDelivery(final long timeoutNs)
    {
        final long startNs = deliveryWait.host().nanoTime();
        long token = Wait.FIRST;
        while (!attachment().hasDeliveries() && attachment().requests().idleNs() > 0)
        {
            final long elapsedNs = deliveryWait.host().nanoTime() - startNs;
            if (token == Wait.EXPIRED || attachment().isTerminated() && !attachment().current().isDraining())
            {
                return attachment().hasDeliveries(); // The engine may have delivered more just before it closed.
            }
            final long idleNs = Math.min(attachment().requests().idleNs(), HeartbeatTiming.MAX_SLEEP_NS);
            final long result = deliveryWait.pause(token, startNs, Math.min(timeoutNs, elapsedNs + idleNs));
            final boolean isOver = elapsedNs >= timeoutNs || Thread.currentThread().isInterrupted();
            token = result == Wait.EXPIRED && !isOver ? Wait.FIRST : result;
            attachment().keepAlive();
        }
        return true;
    }

    @Override
    public long replayedPosition()
    {
        return attachment().polled().reader.replayedPosition();
    }

    @Override
    public boolean isReplaying()
    {
        return attachment().polled().reader.isReplaying();
    }

    @Override
    public int keepAlive()
    {
        if (!attachment().isManualKeepAlive)
        {
            throw new IllegalStateException(
                "Cannot call keepAlive() while a background thread sends this client's heartbeats. Connect with " +
                "manualKeepAlive(true) to send them yourself.");
        }

        return attachment().keepAlive();
    }

    @Override
    public boolean isConnected()
    {
        return attachment().current().isConnected();
    }

    @Override
    public boolean awaitMembers(final int count, final long timeoutNs)
    {
        return attachment().newWait(ClientEvents.MEMBERS).await(count, timeoutNs, this::memberCount);
    }

    private long memberCount()
    {
        attachment().keepAlive();
        return isClosed() ? Wait.CLOSED : attachment().current().view.counter(CounterDescriptor.MEMBERS);
    }

    @Override
    public List<Member> members()
    {
        return attachment().current().view.members(EngineView.ALL_MEMBERS);
    }

    @Override
    public boolean isClosed()
    {
        return attachment().isClosed();
    }

    @Override
    public CloseReason closeReason()
    {
        return ClientConnection.toCloseReason(attachment().current().closeReason());
    }

    @Override
    public long id()
    {
        return attachment().current().id();
    }

    @Override
    public long nodeId()
    {
        return attachment().current().nodeId();
    }

    @Override
    public void close()
    {
        isCloseCalled = true;
        tableGeneration = null;
        if (isStarted())
        {
            ClientHeartbeat.remove(attachment);
            attachment.close();
        }
    }

    /** Returns a number that changes whenever a value that was read from a table may have become outdated. */
    public long tableGeneration()
    {
        final AtomicLong generation = tableGeneration;
        return generation == null ? NO_GENERATION : generation.get();
    }

    /** Records a submitted write, which reads must reflect before the engine has applied it. */
    public void onTableWrite()
    {
        final AtomicLong generation = tableGeneration;
        if (generation != null)
        {
            generation.incrementAndGet();
        }
    }

    /** Returns an object that identifies the current connection. An ID does not, because a new engine may reuse it. */
    public Object connection()
    {
        return attachment().current();
    }

    public JournalMark journalMark()
    {
        return attachment().mark();
    }

    /** Returns the directory of the engine's journal, or null if it has none. Accesses the file system. */
    public Path journalDirectory() throws IOException
    {
        return EngineDirectory.journalOf(attachment().directory());
    }

    /** Sends a heartbeat if one is due, and reattaches if necessary. */
    public void maintain()
    {
        attachment().doWork();
    }

    /** Returns the signal that wakes the client's waiting threads. */
    public Signal signal()
    {
        return attachment().signal();
    }

    /**
     * Passes the wake-ups of an engine in this process to a handler, which runs on the engine's thread and must raise
     * the {@link #signal()}.
     */
    public void wakeUpHandler(final Runnable handler)
    {
        attachment().wakeUpHandler(handler);
    }

    /** Returns true if the client is connected, and has read everything from its previous connections. */
    public boolean isPollingCurrentConnection()
    {
        return attachment().polled() == attachment().current() && isConnected();
    }

    /** Returns a source of any of the given {@link ClientEvents}. */
    public EventSource events(final int events)
    {
        return attachment().newWait(events).source();
    }

    /** Asks the engine to raise the {@link #signal()} after any of the given {@link ClientEvents}. */
    public void awaitEvents(final int events)
    {
        attachment().current().awaitEvents(events);
    }

    /** Returns a way to wait for space in the publication ring. */
    public Wait spaceWait()
    {
        requireStarted();
        return spaceWait;
    }

    /** Returns the nanoseconds until the client must be polled or maintained, even if there are no events. */
    public long idleNs()
    {
        return Math.min(attachment().requests().idleNs(), attachment().idleNs());
    }

    /** Returns true if all messages that the client has received have been polled. */
    public boolean isDrained()
    {
        return attachment().polled().isDrained();
    }

    public void failPendingRequests()
    {
        final Requests requests = attachment().requests();
        requests.onDisconnected(requests.lastId());
    }

    /** Makes the engine reduce its receive window by the bytes that are queued beyond the normal capacity. */
    public void readAheadLength(final int length)
    {
        attachment().current().readAheadLength(length);
    }

    /** Reports how many accepted broadcasts are not in a ring yet, so that a closing engine waits for them. */
    public void queuedCount(final int count)
    {
        attachment().current().queuedCount(count);
    }

    /** Reports how many one-way messages wait for their listeners, so that a closing engine waits for them. */
    public void undeliveredCount(final int count)
    {
        attachment().current().undeliveredCount(count);
    }

    /** Tells the engine that a member's listener limits a topic, or that none does if the node ID is 0. */
    public void pacing(final long memberId, final int topic)
    {
        attachment().current().pacing(memberId, topic);
    }

    /** Returns what limits the engine's publishing, or null. */
    public Limit limit()
    {
        return attachment().current().view.limit();
    }

    /** Returns the engine's health findings that do not fail readiness. */
    public List<String> notices()
    {
        return attachment().current().view.notices();
    }

    /** Returns the reason why the engine has disconnected the client, or null if it has not. */
    public CloseReason evictionReason()
    {
        final ClientConnection connection = attachment().current();
        return connection.isEvicted() ? ClientConnection.toCloseReason(connection.reason()) : null;
    }

    /** Returns a counter of the engine, or 0 if the client is not connected. */
    public long counter(final CounterDescriptor descriptor)
    {
        return attachment().current().view.counter(descriptor);
    }

    /** Wakes the polling thread after another thread has given it work. Has no effect before the start. */
    public void wakePoller()
    {
        if (isStarted())
        {
            signal().signal();
        }
    }
}
