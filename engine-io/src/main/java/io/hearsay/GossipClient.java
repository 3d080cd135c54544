package io.hearsay;

import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.JvmFlags;
import org.agrona.DirectBuffer;

/**
 * Publishes through an engine and receives what it delivers, over shared memory, in the engine's process or another.
 * <p>
 * Any number of threads may offer and claim, one at a time polls, any closes. None of these calls blocks, allocates or
 * reads a clock, but those with a timeout. One daemon thread sends heartbeats for all clients of the process, unless
 * the application calls {@link #keepAlive()}. Memory is bounded by the two rings of the client's file, twice while a
 * reattached client still polls what the previous engine delivered, and by a share of the heap for reassembling
 * fragmented messages. Reassembly reads the clock, and allocates until its pool has reached its working size.
 * <p>
 * Offers return the position behind the message, which is positive, or a negative code, with the values of Aeron's
 * where the meaning is the same; {@link OfferResult} explains them. An offer at the moment at which the engine closes
 * may be refused although it was published.
 */
public final class GossipClient implements AutoCloseable
{
    /** Result of an offer: see {@link OfferResult#NOT_CONNECTED}. Value of Aeron's NOT_CONNECTED. */
    public static final long NOT_CONNECTED = ResultCodes.NOT_CONNECTED;

    /** Result of an offer: see {@link OfferResult#BACK_PRESSURED}. Value of Aeron's BACK_PRESSURED. */
    public static final long BACK_PRESSURED = ResultCodes.BACK_PRESSURED;

    /** Result of an offer: see {@link OfferResult#CLOSED}. Value of Aeron's CLOSED. */
    public static final long CLOSED = ResultCodes.CLOSED;

    /** Result of an offer: see {@link OfferResult#DROPPED}. Aeron has no such code. */
    public static final long DROPPED = ResultCodes.DROPPED;

    /** Result of an offer: see {@link OfferResult#TOO_LONG}. Aeron throws an exception instead. */
    public static final long TOO_LONG = ResultCodes.TOO_LONG;

    /** Result of {@link SharedTable#put}: see {@link OfferResult#TABLE_FULL}. Aeron has no such code. */
    public static final long TABLE_FULL = ResultCodes.TABLE_FULL;

    /** Longest message in bytes that can be claimed and written in place. Longer ones are offered. */
    public static final int MAX_CLAIM_LENGTH = ClientConnection.MAX_CLAIM_LENGTH;

    /** Flags of a message that waits for room and is held until enough nodes have it. */
    public static final int RELIABLE = PublicationDescriptor.RELIABLE;

    /** Flag of a message that is dropped and counted if there is no room for it. */
    public static final int BEST_EFFORT = PublicationDescriptor.BEST_EFFORT;

    final Attachment attachment;
    final Requests requests;
    private final Wait wait;
    private final LongSupplier settledPosition = this::settledPosition;
    /** The last handler of {@link #poll}, and the same as one that takes every message. */
    private MessageHandler uncontrolled;
    private ControlledMessageHandler controlled;

    /** Attaches a client. The caller must arrange for its heartbeats. */
    GossipClient(final Connector connector)
    {
        attachment = new Attachment(connector);
        requests = connector.requests;
        requests.bind(attachment::offerTo, () -> attachment.current().view.counter(CounterDescriptor.REQUEST_HANDLERS));
        wait = new Wait(connector.host, connector.context.engineInvoker);
    }

    /** As {@link #connect(Path, ClientContext)}, with the default options. */
    public static GossipClient connect(final Path directory)
    {
        return connect(directory, new ClientContext());
    }

    /**
     * Attach to the running engine in a directory.
     *
     * @throws IllegalStateException if there is no engine, or it refuses this client.
     */
    public static GossipClient connect(final Path directory, final ClientContext context)
    {
        return connect(directory, context, Host.CURRENT.get());
    }

    static GossipClient connect(final Path directory, final ClientContext context, final Host host)
    {
        JvmFlags.require();
        context.conclude();
        final GossipClient client = new GossipClient(new Connector(directory, context, host));
        if (!context.isManualKeepAlive() && !host.runs(client.attachment::doWork, client.attachment::close))
        {
            ClientHeartbeat.add(client.attachment);
        }

        return client;
    }

    /** Publish a message on topic 0, reliable. Returns the position behind it or a negative code of this class. */
    public long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return offer(buffer, offset, length, 0, RELIABLE);
    }

    /** Publish a message on a topic, reliable. Returns the position behind it or a negative code of this class. */
    public long offer(final DirectBuffer buffer, final int offset, final int length, final int topic)
    {
        return offer(buffer, offset, length, topic, RELIABLE);
    }

    /**
     * Publish a message.
     *
     * @param length in bytes, at most {@link #maxMessageLength()}.
     * @param flags {@link #RELIABLE} or {@link #BEST_EFFORT}.
     * @return the position behind the message, or a negative code of this class.
     */
    public long offer(final DirectBuffer buffer, final int offset, final int length, final int topic, final int flags)
    {
        return attachment.offer(buffer, offset, length, topic, flags);
    }

    /**
     * Publish a message, and wait while there is no room for it or no engine. If the application calls
     * {@link #keepAlive()}, this is for the same thread, and does so while it waits.
     *
     * @return as without a timeout; {@link #BACK_PRESSURED} or {@link #NOT_CONNECTED} after <code>timeoutNs</code>, or
     * if the thread is interrupted, which it stays.
     */
    public long offer(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic,
        final int flags,
        final long timeoutNs)
    {
        final long startNs = wait.host().nanoTime();
        long result = offer(buffer, offset, length, topic, flags);
        while ((result == BACK_PRESSURED || result == NOT_CONNECTED) && wait.pause(startNs, timeoutNs))
        {
            attachment.keepAlive();
            result = offer(buffer, offset, length, topic, flags);
        }

        return result;
    }

    /**
     * Longest message in bytes: half of the publication ring, at most 16 MiB. So with the default ring it is 1 MiB; see
     * {@link ClientContext#publicationRingLength}.
     */
    public int maxMessageLength()
    {
        return attachment.current().maxMessageLength();
    }

    /** Claim room for a message on topic 0, reliable, to write it in place. See the other method of this name. */
    public long tryClaim(final int length, final MessageClaim claim)
    {
        return tryClaim(length, 0, RELIABLE, claim);
    }

    /**
     * Claim room for a message, to write it in place.
     *
     * @param length in bytes, at most {@link #MAX_CLAIM_LENGTH}.
     * @param flags {@link #RELIABLE} or {@link #BEST_EFFORT}.
     * @param claim gives access to the room; it must be committed or aborted.
     * @return the position behind the message, or a negative code of this class if nothing is claimed.
     */
    public long tryClaim(final int length, final int topic, final int flags, final MessageClaim claim)
    {
        if (length < 0)
        {
            throw new IllegalArgumentException("length=" + length + " is negative");
        }

        return attachment.tryClaim(length, topic, flags, claim);
    }

    /**
     * Wait until every live node has all reliable messages that were offered up to a position, which an offer of this
     * client returned. If the application calls {@link #keepAlive()}, this is for the same thread, and does so while it
     * waits.
     * <p>
     * Every live node: those that the engine heard from when it published the message, unless they died or left since.
     * In clusters of more than <code>fullMeshMaxPeers</code> other nodes a message is confirmed by a majority of those
     * that it was sent to, and reaches the others through them.
     *
     * @return false after <code>timeoutNs</code>; if a live node may lack one of them ({@link #unconfirmedPosition()}
     *     is not less than the position); if the engine is gone or this client is closed; or if the thread is
     *     interrupted, which it stays.
     */
    public boolean awaitConfirmed(final long position, final long timeoutNs)
    {
        wait.await(position, timeoutNs, settledPosition);
        return confirmedPosition() >= position && unconfirmedPosition() < position;
    }

    private long settledPosition()
    {
        attachment.keepAlive();
        return attachment.isTerminated() ? Wait.CLOSED : Math.max(confirmedPosition(), unconfirmedPosition());
    }

    /**
     * Position up to which every live node has the reliable messages of this client, except for those up to
     * {@link #unconfirmedPosition()}: see {@link #awaitConfirmed}. So a message is confirmed if
     * <code>confirmedPosition() &gt;= position &amp;&amp; unconfirmedPosition() &lt; position</code>, asked in this
     * order. 0 once this client is closed.
     */
    public long confirmedPosition()
    {
        return attachment.current().confirmedPosition();
    }

    /**
     * Position up to which a live node may lack messages of this client: no other node was there, or one did not
     * confirm them within <code>deliveryTimeout</code>. After a reattachment, everything offered before. 0 if nothing
     * was given up.
     */
    public long unconfirmedPosition()
    {
        return attachment.current().unconfirmedPosition();
    }

    /**
     * A table of values that every node has. Each call returns another object, for another thread or another reader.
     *
     * @param name of the table, the same on all nodes; at most 255 bytes in UTF-8.
     */
    public SharedTable table(final String name)
    {
        return new SharedTable(attachment, name, wait);
    }

    /** Publish a message for the clients of one node, on topic 0. See the other method of this name. */
    public long offerTo(final long nodeId, final DirectBuffer buffer, final int offset, final int length)
    {
        return offerTo(nodeId, buffer, offset, length, 0);
    }

    /**
     * Publish a message for the clients of one node alone: reliable, once, and in the order of all messages from
     * this node to that one. It goes from engine to engine, so it costs no third node anything. But whoever has the
     * cluster's key could read it on the wire.
     * <p>
     * What that node does not get is reported to this client's gap handler, with the node's id and the number of
     * messages (cause {@link GapCause#UNDELIVERABLE}): if it ended or left, or was never heard from, at once; if it
     * does not respond, after <code>hearsay.deliveryTimeout</code>.
     *
     * @param nodeId as in {@link #members()}, or the origin of a message.
     * @param length in bytes, at most {@link #maxMessageLength()}.
     * @return more than 0 if it is accepted, else a negative code of this class. Receipts do not cover it.
     * @throws IllegalStateException with {@link ClientContext#publishOnly()}: nobody could be told what is not
     * delivered.
     */
    public long offerTo(
        final long nodeId, final DirectBuffer buffer, final int offset, final int length, final int topic)
    {
        return attachment.offerTo(nodeId, Requests.EMPTY, buffer, offset, length, topic);
    }

    /**
     * Ask a client of another node. {@link #poll} hands the answer to the handler, or tells it why none comes.
     *
     * @param length    in bytes, 16 less than {@link #maxMessageLength()} at most.
     * @param timeoutNs time for the answer.
     * @param handler   called once if this call returns more than 0, else never.
     * @return more than 0 if it is accepted, else a negative code of this class. Receipts do not cover it.
     */
    public long request(
        final long nodeId,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic,
        final long timeoutNs,
        final ResponseHandler handler)
    {
        final long id = requests.register(nodeId, timeoutNs, handler);
        long result = CLOSED;
        try
        {
            result = attachment.offerTo(
                nodeId, Requests.requestHeader(id, topic, timeoutNs), buffer, offset, length, Requests.REQUEST_TOPIC);
            return result;
        }
        finally
        {
            if (result < 0)
            {
                requests.cancel(id);
            }
        }
    }

    /**
     * Answer a request. All clients of this engine that handle requests get it, and the first answer counts.
     *
     * @param request as {@link ClientContext#requestHandler} got it; a {@linkplain MessageHeader#copy() copy} to answer
     *                later, from any thread.
     * @param length  in bytes, 9 less than {@link #maxMessageLength()} at most.
     * @return more than 0 if it is accepted, else a negative code of this class. Receipts do not cover it.
     */
    public long respond(final MessageHeader request, final DirectBuffer buffer, final int offset, final int length)
    {
        return requests.respond(request, Requests.STATUS_OK, buffer, offset, length);
    }

    /**
     * Ends a request with {@link ResponseHandler.Outcome#FAILED}.
     *
     * @param request as for {@link #respond}.
     * @param reason  for the requester, truncated to 300 characters.
     * @return as {@link #respond}.
     */
    public long failRequest(final MessageHeader request, final String reason)
    {
        return requests.fail(request, reason);
    }

    /**
     * Reports that this client does not serve a request's topic. The request ends with
     * {@link ResponseHandler.Outcome#NO_RESPONDER} once every request handler on this engine has declined it.
     *
     * @param request as for {@link #respond}.
     * @return as {@link #respond}.
     */
    public long declineRequest(final MessageHeader request)
    {
        return requests.decline(request);
    }

    /**
     * Receive messages. One thread at a time. If the handler throws, this call throws the same, and the next one goes
     * on with the next message. After a reattachment, what the previous engine delivered comes first.
     *
     * @return the number of messages received; 0 also if the client is closed or only publishes.
     */
    public int poll(final MessageHandler handler, final int limit)
    {
        if (handler != uncontrolled)
        {
            // Once per handler, so that polls allocate nothing.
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

    /**
     * Receive messages until the handler stops. A message that it refuses with ABORT is the first one of the next poll.
     * One thread at a time, also together with {@link #poll}. If the handler throws, this call throws the same, and the
     * message counts as received.
     *
     * @return the number of messages received and not refused; 0 also if the client is closed or only publishes.
     */
    public int controlledPoll(final ControlledMessageHandler handler, final int limit)
    {
        requests.onPoll();
        return attachment.poll(handler, limit);
    }

    /**
     * Position in the journal up to which a client that reads it has received everything, and perhaps some of the
     * messages that were appended together behind it; where the engine's deliveries began once {@link #isReplaying()}
     * is false; -1 without {@link History} in a journal. Polling thread only.
     */
    public long replayedPosition()
    {
        return attachment.polled().reader.replayedPosition();
    }

    /**
     * Whether {@link #poll} reads the journal: always with {@link ClientContext#reattach}, else until the engine
     * delivers what follows. Polling thread only.
     */
    public boolean isReplaying()
    {
        return attachment.polled().reader.isReplaying();
    }

    /**
     * Send a heartbeat to the engine, check the engine's, and reattach if that option is set. One thread at a time,
     * several times per <code>hearsay.clientLivenessTimeout</code>, for example in a duty cycle: it acts at most ten
     * times per timeout, and only reads a clock otherwise. It does not block, but creates a file to reattach. Returns 1
     * if it acted, else 0.
     *
     * @throws IllegalStateException without {@link ClientContext#manualKeepAlive}: a thread of this process does it.
     */
    public int keepAlive()
    {
        if (!attachment.isManualKeepAlive)
        {
            throw new IllegalStateException("this client is kept alive by a thread: set manualKeepAlive(true)");
        }

        return attachment.keepAlive();
    }

    /**
     * Whether the engine works and serves this client, so that offers can succeed. A close of the engine, or another
     * one in its place, is noticed at once, its death after <code>hearsay.clientLivenessTimeout</code>.
     */
    public boolean isConnected()
    {
        return attachment.current().isConnected();
    }

    /**
     * Wait until the cluster has so many members, the client's own node included; with {@link ClientContext#reattach},
     * also for an engine. If the application calls {@link #keepAlive()}, this is for the same thread, and does so while
     * it waits. False after <code>timeoutNs</code>, if this client is closed, or if the thread is interrupted, which it
     * stays.
     */
    public boolean awaitMembers(final int count, final long timeoutNs)
    {
        return wait.await(count, timeoutNs, this::memberCount);
    }

    private long memberCount()
    {
        attachment.keepAlive();
        return isClosed() ? Wait.CLOSED : attachment.current().view.counter(CounterDescriptor.MEMBERS);
    }

    /**
     * The nodes of the cluster, as the client's own node sees them: that one, the others, and those that are gone for
     * less than an hour; at most <code>hearsay.statusRows</code>. None if there is no engine, or this client is closed.
     */
    public List<Member> members()
    {
        return attachment.current().view.members(MemberDirectory.ALL);
    }

    /**
     * Whether this client was closed, by itself or by the engine. What the engine delivered before can still be polled.
     * A client that is reattaching is not closed.
     */
    public boolean isClosed()
    {
        return attachment.isClosed();
    }

    /** Why the engine closed this client; {@link CloseReason#NONE} if it did not. */
    public CloseReason closeReason()
    {
        return CloseReason.of(attachment.current().closeReason());
    }

    /** Number of this client, unique in the life of its engine; another one after a reattachment. */
    public long id()
    {
        return attachment.current().id();
    }

    /**
     * Id of the engine that offers go to. It changes with a reattachment: the new engine may deliver messages again
     * that the previous one had delivered, but no engine delivers a message twice.
     */
    public long nodeId()
    {
        return attachment.current().nodeId();
    }

    /**
     * Leave the engine; what was accepted is still published. Idempotent, any thread. Running calls of other threads
     * end normally, and an open claim keeps the memory until it is committed or aborted.
     */
    @Override
    public void close()
    {
        ClientHeartbeat.remove(attachment);
        attachment.close();
    }
}
