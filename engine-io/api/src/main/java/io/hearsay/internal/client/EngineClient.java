package io.hearsay.internal.client;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageClaim;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.ResponseHandler;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.client.connection.AttachOptions;
import io.hearsay.internal.client.connection.Attachment;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.client.connection.ClientHeartbeat;
import io.hearsay.internal.client.connection.HeartbeatTiming;
import io.hearsay.internal.client.connection.Publication;
import io.hearsay.internal.client.connection.RingClaim;
import io.hearsay.internal.client.delivery.MemberMap;
import io.hearsay.internal.client.delivery.MessageReader;
import io.hearsay.internal.client.request.Requests;
import io.hearsay.internal.client.table.ClientTables;
import io.hearsay.internal.client.table.TableRecovery;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.spi.Permissions;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.TopicPrefix;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.shm.ClientEvents;
import io.hearsay.internal.shm.JvmFlags;
import io.hearsay.internal.shm.LocalEngine;
import io.hearsay.internal.shm.ReceiptOutcome;
import org.agrona.DirectBuffer;

import static io.hearsay.internal.pacing.RateLimits.NO_NODE;
import static io.hearsay.internal.shm.ClientFileDescriptor.MAIN_RING;

/** Implements {@link GossipClient} on an {@link Attachment}. The typed API uses a {@link NodeClient}. */
public final class EngineClient implements GossipClient
{
    /** A client that no listener limits looks for new rates after each 64 KiB of its publication ring. */
    private static final int RATE_CHECK_SHIFT = 16;
    private static final long PACED_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Attachment attachment;
    private final Requests requests;
    private final ClientTables tables;
    final TopicPacer pacer;

    /** Is false for a node, which paces its messages before it queues them. */
    private final boolean pacesOffers;

    /** Is true if a slow listener has caused back pressure since the last wait, whose end no event will signal. */
    private volatile boolean wasPaced;
    private final Wait pacedWait;
    private final Wait spaceWait;
    private final Wait receiptWait;
    private final Wait deliveryWait;
    private final Wait memberWait;
    private final LongSupplier settledPosition = this::settledPosition;
    private final LongSupplier memberCount = this::memberCount;
    /** The handler of the {@link #poll} in progress. All handlers share one adapter, so that no poll allocates. */
    private MessageHandler uncontrolled;
    private final ControlledMessageHandler controlled = MessageReader.acceptAll(
        (buffer, offset, length, header) -> uncontrolled.onMessage(buffer, offset, length, header));

    private EngineClient(final Attachment attachment, final ClientContext context, final boolean pacesOffers)
    {
        this.attachment = attachment;
        this.pacesOffers = pacesOffers;
        final TableRecovery recovery = new TableRecovery(attachment, context.reattach());
        requests = new Requests(attachment, context);
        tables = new ClientTables(attachment, recovery);
        pacer = new TopicPacer(attachment, tables);
        attachment.connect(requests, List.of(pacer, recovery, requests));
        spaceWait = attachment.newWait(ClientEvents.SPACE);
        pacedWait = spaceWait.polling();
        receiptWait = attachment.newWait(ClientEvents.RECEIPT);
        deliveryWait = attachment.newWait(ClientEvents.DELIVERY);
        memberWait = attachment.newWait(ClientEvents.MEMBERS);
    }

    /** Creates a client, whose heartbeats are sent in the background unless the context disables that. */
    public static EngineClient attach(
        final Path directory, final LocalEngine engine, final ClientContext context, final Host host)
    {
        DirectCall.forbid("attach a client");
        JvmFlags.require();
        AttachOptions.validate(context);
        final Attachment attachment =
            new Attachment(directory, engine, context, new MemberMap(context.memberHandler()), host, false);
        final EngineClient client = new EngineClient(attachment, context, true);
        if (!context.manualKeepAlive())
        {
            ClientHeartbeat.add(host, attachment);
        }

        return client;
    }

    /**
     * Creates the client of a node, which sends the heartbeats and paces the messages itself.
     *
     * @param engine the node's own engine, or null to find the engine by its directory.
     */
    public static EngineClient attachNode(
        final Path directory,
        final LocalEngine engine,
        final ClientContext context,
        final MemberMap members,
        final Host host)
    {
        return new EngineClient(new Attachment(directory, engine, context, members, host, true), context, false);
    }

    public Requests requests()
    {
        return requests;
    }

    /** Returns a way to wait for space in a publication ring. */
    public Wait spaceWait()
    {
        return spaceWait;
    }

    ClientTables tables()
    {
        return tables;
    }

    public Attachment attachment()
    {
        return attachment;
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
        Objects.requireNonNull(buffer, "buffer");
        requireDeliveryMode(flags);
        attachment.current().requirePublish(topic, buffer, offset, length);
        if (isPaced(NO_NODE, topic, buffer, offset, length))
        {
            return attachment.current().main.onPaced(flags);
        }

        final long position = attachment.offer(MAIN_RING, buffer, offset, length, topic, flags);
        return onOffered(position, NO_NODE, topic, buffer, offset, length);
    }

    /** Returns true if a message must wait for a slow listener. The buffer is null for a claim. */
    private boolean isPaced(
        final long destination, final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        if (topic < TopicPrefix.FIRST_NUMBER || !pacesOffers || !pacer.limits().hasLimits())
        {
            return false;
        }

        if (buffer != null)
        {
            buffer.boundsCheck(offset, length);
        }
        final boolean mustWait = pacer.awaitedMember(destination, topic, buffer, offset, length) != NO_NODE;
        if (mustWait)
        {
            wasPaced = true;
        }
        return mustWait;
    }

    private long onOffered(
        final long position,
        final long destination,
        final int topic,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (concernsRates(position, topic, length))
        {
            pacer.onAccepted(destination, topic, buffer, offset, length);
            pacer.poll();
        }
        return position;
    }

    /** The position serves as a clock here, because reading the real one would double the time of an offer. */
    private boolean concernsRates(final long position, final int topic, final int length)
    {
        if (topic < TopicPrefix.FIRST_NUMBER || position <= 0 || !pacesOffers)
        {
            return false;
        }

        final long start = position - length - Publication.MAX_RECORD_OVERHEAD;
        return start >> RATE_CHECK_SHIFT != position >> RATE_CHECK_SHIFT || pacer.limits().hasLimits();
    }

    @Override
    public long offer(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic,
        final int flags,
        final long timeout,
        final TimeUnit unit)
    {
        Objects.requireNonNull(unit, "unit");
        final long timeoutNs = unit.toNanos(timeout);
        final long startNs = spaceWait.host().nanoTime();
        long token = Wait.FIRST;
        long result = offer(buffer, offset, length, topic, flags);
        while (mayRetry(result) && token != Wait.EXPIRED)
        {
            token = (pacer.limits().hasLimits() ? pacedWait : spaceWait).pause(token, startNs, timeoutNs);
            attachment.keepAlive();
            result = offer(buffer, offset, length, topic, flags);
        }

        return result;
    }

    private boolean mayRetry(final long result)
    {
        return result == BACK_PRESSURED || result == NOT_CONNECTED && !attachment.isTerminated();
    }

    @Override
    public int maxMessageLength()
    {
        return attachment.current().main.maxMessageLength();
    }

    @Override
    public long tryClaim(final int length, final MessageClaim claim)
    {
        return tryClaim(length, 0, RELIABLE, claim);
    }

    @Override
    public long tryClaim(final int length, final int topic, final int flags, final MessageClaim claim)
    {
        Objects.requireNonNull(claim, "claim");
        if (length < 0)
        {
            throw new IllegalArgumentException("The claim length must not be negative: " + length + ".");
        }

        requireDeliveryMode(flags);
        final RingClaim ringClaim = (RingClaim)claim;
        if (length <= MAX_CLAIM_LENGTH && isPaced(NO_NODE, topic, null, 0, length))
        {
            ringClaim.prepareReuse();
            return attachment.current().main.onPaced(flags);
        }

        final long position = attachment.tryClaim(length, topic, flags, ringClaim);
        if (concernsRates(position, topic, length))
        {
            ringClaim.chargeTo(pacer, topic);
        }
        return position;
    }

    /** The other bits of a record's flags determine its layout, so an application must not set them. */
    private static void requireDeliveryMode(final int flags)
    {
        if (flags != RELIABLE && flags != BEST_EFFORT)
        {
            throw new IllegalArgumentException("Cannot publish with the unknown flags " + flags +
                ". Use GossipClient.RELIABLE or GossipClient.BEST_EFFORT.");
        }
    }

    @Override
    public boolean awaitConfirmed(final long position, final long timeout, final TimeUnit unit)
    {
        Objects.requireNonNull(unit, "unit");
        receiptWait.await(position, unit.toNanos(timeout), settledPosition);
        return isConfirmed(position);
    }

    @Override
    public boolean isConfirmed(final long position)
    {
        return ReceiptOutcome.isConfirmed(attachment.current().main.outcome(position, position));
    }

    @Override
    public int memberCount(final long position)
    {
        return ReceiptOutcome.memberCount(attachment.current().main.outcome(position, position));
    }

    @Override
    public int memberCount(final long firstPosition, final long lastPosition)
    {
        if (firstPosition > lastPosition)
        {
            throw new IllegalArgumentException(
                "The first position " + firstPosition + " must not be above the last position " + lastPosition + ".");
        }

        return ReceiptOutcome.memberCount(attachment.current().main.outcome(firstPosition, lastPosition));
    }

    @Override
    public int minMembers()
    {
        return attachment.current().minMembers();
    }

    /** Returns a field of the engine file, or 0 if the client is not connected. */
    public long field(final EngineField field)
    {
        return attachment.current().view.field(field);
    }

    /** Makes the members that this engine reaches stop counting the missing ones. Returns the result of an offer. */
    public long forgetMissingMembers()
    {
        return attachment.offer(MAIN_RING, Requests.EMPTY, 0, 0, BatchFlyweight.MEMBER_TOPIC, RELIABLE);
    }

    private long settledPosition()
    {
        attachment.keepAlive();
        return attachment.isExhausted() ? Wait.CLOSED : Math.max(confirmedPosition(), unconfirmedPosition());
    }

    @Override
    public long confirmedPosition()
    {
        return attachment.current().main.confirmedPosition();
    }

    @Override
    public long unconfirmedPosition()
    {
        return attachment.current().main.unconfirmedPosition();
    }

    @Override
    public SharedTable table(final String name)
    {
        Objects.requireNonNull(name, "name");
        TableLimits.requireValidName(name);
        return tables.open(name);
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
        Objects.requireNonNull(buffer, "buffer");
        attachment.current().requirePublish(topic, buffer, offset, length);
        if (isPaced(nodeId, topic, buffer, offset, length))
        {
            return attachment.current().main.onPaced(RELIABLE);
        }

        final long position = requests.offerOneWay(nodeId, Requests.EMPTY, buffer, offset, length, topic);
        return onOffered(position, nodeId, topic, buffer, offset, length);
    }

    @Override
    public boolean awaitSpace(final long timeout, final TimeUnit unit)
    {
        Objects.requireNonNull(unit, "unit");
        final long timeoutNs = unit.toNanos(timeout);
        final long startNs = spaceWait.host().nanoTime();
        final long position = attachment.current().main.publishedPosition();
        if (wasPaced)
        {
            wasPaced = false;
            pacedWait.await(1, Math.min(timeoutNs, PACED_WAIT_NS), () -> 0); // The ring may well be empty.
        }
        for (long token = Wait.FIRST; token != Wait.EXPIRED && !attachment.isTerminated();)
        {
            if (attachment.current().main.hasFreedSpaceSince(position))
            {
                return true;
            }
            token = spaceWait.pause(token, startNs, timeoutNs);
            attachment.keepAlive();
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
        final long timeout,
        final TimeUnit unit,
        final ResponseHandler handler)
    {
        Objects.requireNonNull(buffer, "buffer");
        Objects.requireNonNull(unit, "unit");
        final ClientConnection connection = attachment.current();
        if (!connection.rules.isEmpty())
        {
            requireServer(connection, nodeId, topic, buffer, offset, length);
        }
        if (timeout <= 0)
        {
            buffer.boundsCheck(offset, length);
            return requests.expire(nodeId, length, handler);
        }
        return requests.request(nodeId, Requests.EMPTY, buffer, offset, length, topic, unit.toNanos(timeout), handler);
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
        final String polled = attachment.members().identityOf(nodeId);
        final String identity = polled != null ? polled :
            connection.view.members(nodeId).stream().map(Member::identity).findAny().orElse(null);
        // The engine reports a request to an unknown node as undeliverable.
        final Permissions permissions = identity == null ? null : connection.permissionsOf(identity);
        if (permissions != null && !permissions.mayServe(topic, buffer, offset, length))
        {
            throw connection.rules.servingViolation(identity, Permissions.nameOf(topic, buffer, offset, length));
        }
    }

    @Override
    public long respond(final MessageHeader request, final DirectBuffer buffer, final int offset, final int length)
    {
        Objects.requireNonNull(request, "request");
        Objects.requireNonNull(buffer, "buffer");
        return requests.respond(request, buffer, offset, length);
    }

    @Override
    public long failRequest(final MessageHeader request, final String reason)
    {
        Objects.requireNonNull(request, "request");
        Objects.requireNonNull(reason, "reason");
        return requests.fail(request, reason);
    }

    @Override
    public long declineRequest(final MessageHeader request)
    {
        Objects.requireNonNull(request, "request");
        return requests.decline(request, "");
    }

    @Override
    public int poll(final MessageHandler handler, final int limit)
    {
        final MessageHandler outer = uncontrolled;
        uncontrolled = Objects.requireNonNull(handler, "handler");
        try
        {
            return controlledPoll(controlled, limit);
        }
        finally
        {
            uncontrolled = outer; // A handler may have called this method.
        }
    }

    @Override
    public int controlledPoll(final ControlledMessageHandler handler, final int limit)
    {
        Objects.requireNonNull(handler, "handler");
        requests.onPoll();
        final int count = attachment.poll(handler, limit);
        if (count == 0)
        {
            requests.failOrphans();
        }
        return count;
    }

    private boolean hasDeliveries()
    {
        return attachment.hasDeliveries() || requests.hasOrphans(attachment.current());
    }

    @Override
    public boolean awaitDelivery(final long timeout, final TimeUnit unit)
    {
        Objects.requireNonNull(unit, "unit");
        final long timeoutNs = unit.toNanos(timeout);
        final long startNs = deliveryWait.host().nanoTime();
        long token = Wait.FIRST;
        while (!hasDeliveries() && requests.idleNs() > 0)
        {
            final long elapsedNs = deliveryWait.host().nanoTime() - startNs;
            if (token == Wait.EXPIRED || attachment.isExhausted())
            {
                return hasDeliveries(); // The engine may have delivered more just before it closed.
            }
            final long idleNs = Math.min(requests.idleNs(), HeartbeatTiming.MAX_SLEEP_NS);
            final long result = deliveryWait.pause(token, startNs, Math.min(timeoutNs, elapsedNs + idleNs));
            final boolean isOver = elapsedNs >= timeoutNs || Thread.currentThread().isInterrupted();
            token = result == Wait.EXPIRED && !isOver ? Wait.FIRST : result;
            attachment.keepAlive();
        }
        return true;
    }

    @Override
    public long replayedPosition()
    {
        return attachment.polled().reader.replayedPosition();
    }

    @Override
    public boolean isReplaying()
    {
        return attachment.polled().reader.isReplaying();
    }

    @Override
    public int keepAlive()
    {
        if (!attachment.isManualKeepAlive)
        {
            throw new IllegalStateException(
                "Cannot call keepAlive() while a background thread sends this client's heartbeats. Connect with " +
                "manualKeepAlive(true) to send them yourself.");
        }

        return attachment.keepAlive();
    }

    @Override
    public boolean isConnected()
    {
        return attachment.current().isConnected();
    }

    @Override
    public boolean awaitMembers(final int count, final long timeout, final TimeUnit unit)
    {
        Objects.requireNonNull(unit, "unit");
        return memberWait.await(count, unit.toNanos(timeout), memberCount);
    }

    private long memberCount()
    {
        attachment.keepAlive();
        return attachment.isTerminated() ? Wait.CLOSED : attachment.current().view.field(EngineField.MEMBERS);
    }

    @Override
    public List<Member> members()
    {
        return MemberSnapshot.present(attachment.current().view.allMembers());
    }

    @Override
    public List<Member> formerMembers()
    {
        return MemberSnapshot.former(attachment.current().view.allMembers());
    }

    @Override
    public boolean isClosed()
    {
        return attachment.isClosed();
    }

    @Override
    public CloseReason closeReason()
    {
        return attachment.current().closeReason();
    }

    @Override
    public long id()
    {
        return attachment.current().id();
    }

    @Override
    public long nodeId()
    {
        return attachment.current().nodeId();
    }

    @Override
    public void close()
    {
        ClientHeartbeat.remove(spaceWait.host(), attachment);
        attachment.close();
        ErrorLogger.flush();
    }
}
