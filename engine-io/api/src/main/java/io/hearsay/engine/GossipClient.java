package io.hearsay.engine;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.Host;
import org.agrona.DirectBuffer;

/**
 * A client that publishes and receives messages through a Hearsay engine, with which it communicates over shared
 * memory. The engine can run in the same process or in another process on the same machine.
 * <p>
 * To publish a message, either offer a payload, or claim buffer space and write the payload into it. A successful offer
 * returns the end position of the message in this client's stream, which is always positive. A failed offer returns a
 * negative code that {@link OfferResult} describes. An offer that races with the engine's shutdown may report a failure
 * although the message was published. An offer, a commit, a request or a table write that the engine's authorization
 * rules forbid throws a {@link io.hearsay.NotAuthorizedException}.
 * <p>
 * A client's broadcasts and table writes are published in the order in which it has accepted them. A receiver's tables
 * therefore reflect a write when it receives a later broadcast of the same client, unless it has missed the write.
 * <p>
 * Any number of threads may publish concurrently, and any thread may close the client. Only one thread at a time may
 * poll for messages.
 * <p>
 * Publishing and polling do not block, allocate or read a clock, with two exceptions:
 * <ul>
 * <li>Methods with a timeout may wait. An interrupt ends a wait for buffer space, delivery confirmation or cluster
 * members, and the interrupt flag stays set. On the thread that runs the engine, a method that would have to wait
 * throws an {@link IllegalStateException}, unless the client has an {@link ClientContext#engineInvoker}.</li>
 * <li>Reassembling fragmented messages reads the clock, and allocates until enough buffers are pooled.</li>
 * </ul>
 * <p>
 * By default, one daemon thread sends heartbeats to the engine for all clients in the process. With
 * {@link ClientContext#manualKeepAlive(boolean)}, the application sends them by calling {@link #keepAlive()}. Blocking
 * methods then also send heartbeats while they wait, so they must run on the thread that calls {@link #keepAlive()}.
 * <p>
 * A client uses two shared-memory ring buffers, and a bounded share of the heap for reassembly. After reconnecting to
 * the engine, it also keeps the two old ring buffers until their messages have been polled.
 */
public interface GossipClient extends AutoCloseable
{
    /**
     * The result code for a message that could not be published because the client is not connected to an engine. Aeron
     * uses the same code for a disconnected publication.
     */
    long NOT_CONNECTED = -1;

    /**
     * Result code: the message was not accepted because of back pressure, and may be offered again. Either the
     * publication ring is full, or a slow listener limits the message's {@linkplain TopicName named topic}. The value
     * equals Aeron's {@code Publication.BACK_PRESSURED}.
     */
    long BACK_PRESSURED = -2;

    /** The offer failed because the client is closed. This result code equals Aeron's {@code Publication.CLOSED}. */
    long CLOSED = -4;

    /**
     * The result code for a best-effort message that was dropped because the client's outgoing ring buffer was full.
     */
    long DROPPED = -6;

    /**
     * The result code for a message, table key or table value that was rejected because it exceeds its maximum length.
     */
    long TOO_LONG = -7;

    /** The result code that {@link SharedTable#put} returns when the table is full. */
    long TABLE_FULL = -8;

    /** The maximum payload length for {@link #tryClaim}, in bytes. Use {@link #offer} for larger payloads. */
    int MAX_CLAIM_LENGTH = BatchFlyweight.MAX_PAYLOAD_LENGTH;

    /**
     * The default delivery mode. The message is subject to back pressure, and is retained for retransmission until
     * every responding member has acknowledged it or its delivery confirmation times out.
     */
    int RELIABLE = PublicationDescriptor.RELIABLE;

    /**
     * The delivery mode that never applies back pressure to the publisher. If there is no capacity for a message, the
     * message is dropped and a drop counter is incremented. A message that is published is repaired like a reliable
     * message, but has no delivery confirmation.
     */
    int BEST_EFFORT = PublicationDescriptor.BEST_EFFORT;

    /**
     * Attaches a client with the default options to an engine, and waits for one that has not started yet. This method
     * allocates.
     *
     * @param directory the engine directory, as returned by {@link GossipEngine#directory()}.
     * @return a new client, which the caller must close.
     * @throws IllegalStateException if the engine has not started and responded within
     *     {@link ClientContext#attachTimeoutNs(long)}, if it rejects the client, or if a required JVM flag is missing.
     */
    static GossipClient attach(final Path directory)
    {
        return attach(directory, new ClientContext());
    }

    /**
     * Attaches a client to an engine, and waits for one that has not started yet. This method allocates.
     *
     * @param directory the engine directory, as returned by {@link GossipEngine#directory()}.
     * @param context the client options.
     * @return a new client, which the caller must close.
     * @throws IllegalArgumentException if the options conflict with each other.
     * @throws IllegalStateException if the engine has not started and responded within
     *     {@link ClientContext#attachTimeoutNs(long)}, if it rejects the client, or if a required JVM flag is missing.
     */
    static GossipClient attach(final Path directory, final ClientContext context)
    {
        Objects.requireNonNull(directory, "directory");
        Objects.requireNonNull(context, "context");
        return EngineClient.attach(directory, null, context, Host.CURRENT.get());
    }

    /**
     * Publishes a reliable message on topic 0 without blocking.
     *
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes, at most {@link #maxMessageLength()}.
     * @return the end position of the message in this client's outgoing stream, or a negative {@linkplain OfferResult
     *     result code} on failure.
     * @throws IndexOutOfBoundsException if the payload extends outside the buffer.
     */
    long offer(DirectBuffer buffer, int offset, int length);

    /**
     * Publishes a reliable message without blocking.
     *
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes, at most {@link #maxMessageLength()}.
     * @param topic the topic number.
     * @return the position after the message, or a negative {@linkplain OfferResult result code}.
     * @throws IndexOutOfBoundsException if the payload extends outside the buffer.
     */
    long offer(DirectBuffer buffer, int offset, int length, int topic);

    /**
     * Publishes a message in the given delivery mode without blocking.
     *
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes, at most {@link #maxMessageLength()}.
     * @param topic the topic number.
     * @param flags the delivery mode: {@link #RELIABLE} or {@link #BEST_EFFORT}.
     * @return the end position of the message in this client's outgoing stream, or a negative {@linkplain OfferResult
     *     result code} on failure.
     * @throws IndexOutOfBoundsException if the payload extends outside the buffer.
     * @throws IllegalArgumentException if the flags are unknown.
     */
    long offer(DirectBuffer buffer, int offset, int length, int topic, int flags);

    /**
     * Publishes a message. If there is back pressure or the client is not connected, retries until the timeout expires.
     *
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes, at most {@link #maxMessageLength()}.
     * @param topic the topic number.
     * @param flags {@link #RELIABLE} or {@link #BEST_EFFORT}.
     * @param timeout the maximum time to wait.
     * @param unit the unit of the timeout.
     * @return the position at which the message ends in this client's outgoing stream, or a negative
     *     {@linkplain OfferResult result code}. After a timeout or interrupt, the code is {@link #BACK_PRESSURED} or
     *     {@link #NOT_CONNECTED}.
     * @throws IndexOutOfBoundsException if the payload extends outside the buffer.
     * @throws IllegalArgumentException if the flags are unknown.
     */
    long offer(
        DirectBuffer buffer,
        int offset,
        int length,
        int topic,
        int flags,
        long timeout,
        TimeUnit unit);

    /**
     * Returns the maximum payload length, which is half of the {@linkplain ClientContext#publicationRingLength
     * publication ring} and at most 16 MiB.
     *
     * @return the length in bytes, which is 1 MiB by default.
     */
    int maxMessageLength();

    /**
     * Creates an empty claim to pass to {@link #tryClaim}. This method allocates.
     *
     * @return a new claim, which can be reused for any number of messages and with any client.
     */
    MessageClaim newClaim();

    /**
     * Claims space for a reliable message on topic 0, so that the payload can be written without a copy.
     *
     * @param length the payload length in bytes, at most {@link #MAX_CLAIM_LENGTH}.
     * @param claim receives the claimed space. On success, the caller must commit or abort the claim.
     * @return the position after the message, or a negative {@linkplain OfferResult result code}.
     * @throws IllegalArgumentException if the length is negative.
     */
    long tryClaim(int length, MessageClaim claim);

    /**
     * Claims space for a message, so that the payload can be written without a copy.
     *
     * @param length the payload length in bytes, at most {@link #MAX_CLAIM_LENGTH}.
     * @param topic the topic number.
     * @param flags {@link #RELIABLE} or {@link #BEST_EFFORT}.
     * @param claim receives the claimed space. On success, the caller must commit or abort the claim.
     * @return the position after the message, or a negative {@linkplain OfferResult result code}.
     * @throws IllegalArgumentException if the length is negative or the flags are unknown.
     */
    long tryClaim(int length, int topic, int flags, MessageClaim claim);

    /**
     * Waits until every live node has acknowledged a reliable message of this client. The live nodes are the peers that
     * this node's failure detector considers alive, so a crash delays confirmation by <code>hearsay.peerTimeout</code>.
     * <p>
     * Messages are settled in order, so all earlier messages have also been confirmed or have failed when this method
     * returns true. None of them has failed if {@link #unconfirmedPosition()} is below the position of the first.
     *
     * @param position a position returned by an offer, claim or table write of this client.
     * @param timeout the maximum time to wait.
     * @param unit the unit of the timeout.
     * @return true if the message {@linkplain #isConfirmed is confirmed}. The result is false if confirmation has
     *     failed, on timeout or interrupt, or if the client is closed or permanently disconnected. A wait continues
     *     while the engine closes gracefully, because that engine still confirms messages.
     */
    boolean awaitConfirmed(long position, long timeout, TimeUnit unit);

    /**
     * Checks whether the delivery of a message is confirmed. Any thread may call this method, which does not block or
     * allocate.
     * <p>
     * The client retains the last 127 changes of outcome or member count. An older message counts as confirmed only if
     * it is above {@link #unconfirmedPosition()}. Messages offered before the client reattached count as unconfirmed.
     *
     * @param position a position returned by an offer, claim or table write of this client.
     * @return true if every live node, and at least {@link #minMembers()} members, have the message. The result is
     *     false if confirmation is pending or has failed, or if the client is closed.
     */
    boolean isConfirmed(long position);

    /**
     * Returns the number of members that were known to have a message when its confirmation succeeded or failed. Any
     * thread may call this method, which does not block or allocate. For a message that is older than the
     * {@linkplain #isConfirmed retained outcomes}, the result may be too low, but is never too high.
     *
     * @param position a position returned by an offer, claim or table write of this client.
     * @return the number of members, including this node, or 0 if confirmation is pending or the count is unavailable.
     */
    int memberCount(long position);

    /**
     * Returns the lowest {@linkplain #memberCount(long) member count} of the messages in a range of positions.
     *
     * @param firstPosition the start of the range, inclusive. Use 1 to start at this client's first message.
     * @param lastPosition the position of the last message.
     * @return the lowest count, or 0 if the count of any message is pending or unavailable.
     * @throws IllegalArgumentException if the first position is above the last position.
     */
    int memberCount(long firstPosition, long lastPosition);

    /**
     * Returns the engine's <code>hearsay.minMembers</code> option. Confirmation of a broadcast message or table write
     * fails if its {@linkplain #memberCount(long) member count} is below this number.
     *
     * @return the required number of members, including this node. It is 0 if the node requires half of the members,
     *     which is the default, or if the client is closed.
     */
    int minMembers();

    /**
     * Returns the stream position up to which delivery of this client's reliable messages has finished. A message up to
     * this position has been acknowledged, provided that its position is above {@link #unconfirmedPosition()}. Use
     * {@link #isConfirmed} to check a message at or below the unconfirmed position.
     *
     * @return the confirmed position, which is meaningful only while the client is open.
     * @see #awaitConfirmed
     */
    long confirmedPosition();

    /**
     * Returns the stream position after this client's latest message whose delivery could not be confirmed. Any message
     * up to this position may have failed to reach some nodes.
     * <p>
     * Confirmation fails if this node has peers but could reach none of them, if a live member skipped the message or
     * made no progress for <code>hearsay.deliveryTimeout</code>, or if this node reaches fewer than half of the members
     * or than {@link #minMembers()}. After the client reattaches to the engine, all messages offered earlier count as
     * unconfirmed.
     *
     * @return the unconfirmed position, or 0 if no confirmation has failed.
     */
    long unconfirmedPosition();

    /**
     * Opens a key-value table that is replicated to every node. This method allocates.
     *
     * @param name the table name, which identifies the table on all nodes.
     * @return a new view of the table, for use by one thread at a time. Each view separately tracks which table changes
     *     it has read.
     * @throws IllegalArgumentException if the name is not 1 to 255 bytes long in UTF-8, or starts with the reserved
     *     prefix <code>hearsay.</code>.
     */
    SharedTable table(String name);

    /**
     * Sends a reliable point-to-point message on topic 0.
     *
     * @param nodeId the ID of the destination node, from {@link Member#nodeId()} or {@link MessageHeader#nodeId()}.
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes, at most {@link #maxMessageLength()}.
     * @return a positive value if the message was accepted, or a negative {@linkplain OfferResult result code}. The
     *     value cannot be used with {@link #awaitConfirmed}.
     * @throws IllegalStateException if this client is {@linkplain ClientContext#publishOnly(boolean) publish-only}.
     * @throws IndexOutOfBoundsException if the payload extends outside the buffer.
     * @see #offerTo(long, DirectBuffer, int, int, int)
     */
    long offerTo(long nodeId, DirectBuffer buffer, int offset, int length);

    /**
     * Sends a reliable point-to-point message to the clients of one node. Messages between two nodes are delivered once
     * and in order, and are not relayed. Without certificates, any party with the cluster key can still decrypt a
     * captured packet.
     * <p>
     * Delivery failures are reported to this client's gap handler as {@link GapCause#MEMBER_UNREACHABLE}. The report is
     * immediate if the destination has left or is unknown. If the destination has failed or is unresponsive, the report
     * follows after <code>hearsay.deliveryTimeout</code> without progress. A destination that has no subscriber for the
     * topic causes the same report.
     *
     * @param nodeId the ID of the destination node, from {@link Member#nodeId()} or {@link MessageHeader#nodeId()}.
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes, at most {@link #maxMessageLength()}.
     * @param topic the topic number.
     * @return a positive value if the message was accepted, or a negative {@linkplain OfferResult result code}. The
     *     value cannot be used with {@link #awaitConfirmed}.
     * @throws IllegalStateException if this client is {@linkplain ClientContext#publishOnly(boolean) publish-only}.
     * @throws IndexOutOfBoundsException if the payload extends outside the buffer.
     */
    long offerTo(
        long nodeId, DirectBuffer buffer, int offset, int length, int topic);

    /**
     * Waits until the engine has read from the publication ring, after an offer has returned {@link #BACK_PRESSURED}.
     * The next offer can still fail, for example because another thread has used the space. If a slow listener has
     * caused the back pressure, this method first pauses for a millisecond.
     *
     * @param timeout the maximum time to wait.
     * @param unit the unit of the timeout.
     * @return true if space has been freed or the ring is empty, or false on timeout, on interrupt, or if the client is
     *     closed.
     */
    boolean awaitSpace(long timeout, TimeUnit unit);

    /**
     * Sends a request to the {@linkplain ClientContext#requestHandler request handlers} of one node without blocking. A
     * later {@link #poll} delivers the response or the failure.
     *
     * @param nodeId the ID of the destination node, from {@link Member#nodeId()} or {@link MessageHeader#nodeId()}.
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes, at most {@link #maxMessageLength()} minus the 16-byte request header.
     * @param topic the topic number.
     * @param timeout the time allowed for the response. If it is not positive, the request is not sent, and the next
     *     poll reports {@link ResponseHandler.Outcome#TIMEOUT}.
     * @param unit the unit of the timeout.
     * @param handler the response handler, which is called once if the request is accepted, and otherwise never.
     * @return a positive value if the message was accepted, or a negative {@linkplain OfferResult result code}. The
     *     value cannot be used with {@link #awaitConfirmed}.
     * @throws IllegalStateException if this client is {@linkplain ClientContext#publishOnly(boolean) publish-only}.
     * @throws IndexOutOfBoundsException if the payload extends outside the buffer.
     */
    long request(
        long nodeId,
        DirectBuffer buffer,
        int offset,
        int length,
        int topic,
        long timeout,
        TimeUnit unit,
        ResponseHandler handler);

    /**
     * Sends the response to a request. Every request handler on this engine receives the request, and the requester
     * uses the first response. To respond later or from another thread, copy the header first.
     *
     * @param request the header that the request handler received, or a {@linkplain MessageHeader#copy() copy} of that
     *     header.
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes, at most {@link #maxMessageLength()} minus the 9-byte response header.
     * @return a positive value if the message was accepted, or a negative {@linkplain OfferResult result code}. The
     *     value cannot be used with {@link #awaitConfirmed}.
     * @throws IllegalArgumentException if the header does not belong to a request.
     * @throws IndexOutOfBoundsException if the payload extends outside the buffer.
     */
    long respond(MessageHeader request, DirectBuffer buffer, int offset, int length);

    /**
     * Responds to a request with a failure, so that the requester receives
     * {@link ResponseHandler.Outcome#REMOTE_FAILURE}. This method allocates.
     *
     * @param request the header that the request handler received, or a {@linkplain MessageHeader#copy() copy} of that
     *     header.
     * @param reason the explanation for the requester, which is truncated to 300 characters.
     * @return a positive value if the response was queued for sending, or a negative {@linkplain OfferResult result
     *     code}. The value cannot be used with {@link #awaitConfirmed}.
     * @throws IllegalArgumentException if the header does not belong to a request.
     */
    long failRequest(MessageHeader request, String reason);

    /**
     * Reports that this client does not serve a request's topic. The requester receives
     * {@link ResponseHandler.Outcome#NO_RESPONDER} once every request handler on this engine has declined the request.
     *
     * @param request the header that the request handler received, or a {@linkplain MessageHeader#copy() copy} of that
     *     header.
     * @return a positive value if the message was accepted, or a negative {@linkplain OfferResult result code}. The
     *     value cannot be used with {@link #awaitConfirmed}.
     * @throws IllegalArgumentException if the header does not belong to a request.
     */
    long declineRequest(MessageHeader request);

    /**
     * Delivers available messages without blocking. Also runs the client's handlers for message loss, membership
     * changes, requests and responses.
     * <p>
     * If the client has reattached to the engine, messages left over from the previous connection are delivered first.
     * An exception from a handler propagates to the caller, and the next poll continues with the next message.
     *
     * @param handler the message handler.
     * @param limit the maximum number of messages to deliver.
     * @return the number of messages delivered. Always 0 after {@link #close()} or if the client is publish-only.
     * @throws IllegalStateException if another poll is in progress or the ring buffer for incoming messages is corrupt.
     * @throws java.io.UncheckedIOException if a journal that is being replayed cannot be read.
     */
    int poll(MessageHandler handler, int limit);

    /**
     * Delivers available messages like {@link #poll}, but lets the handler stop the poll. If the handler returns
     * {@link ControlledMessageHandler.Action#ABORT}, the next poll delivers the same message again. If the handler
     * throws, the exception propagates and the message counts as consumed.
     *
     * @param handler the message handler.
     * @param limit the maximum number of messages to deliver.
     * @return the number of messages consumed, which is 0 after {@link #close()} and for a publish-only client.
     * @throws IllegalStateException if another poll is in progress or the delivery ring is corrupt.
     * @throws java.io.UncheckedIOException if a journal that is being replayed cannot be read.
     */
    int controlledPoll(ControlledMessageHandler handler, int limit);

    /**
     * Blocks the polling thread until {@link #poll} may have something to do, so that an idle client uses no CPU. This
     * also works if the engine runs in another process. The method does not allocate.
     * <pre>{@code
     * while (client.poll(handler, 256) > 0 || client.awaitDelivery(Long.MAX_VALUE, TimeUnit.NANOSECONDS))
     * {
     *     // If the engine closes, the loop ends after the last message that the engine delivers.
     * }
     * }</pre>
     * If the client reads the journal, only its polling thread may call this method, which then also returns true after
     * each heartbeat.
     *
     * @param timeout the maximum time to wait.
     * @param unit the unit of the timeout.
     * @return true if the caller should poll, or false on timeout, interrupt or close, or if the client has lost its
     *     engine and does not reattach. The interrupt flag is preserved.
     */
    boolean awaitDelivery(long timeout, TimeUnit unit);

    /**
     * Returns the journal position from which {@link History#inJournalFrom} resumes with the next message, without
     * skipping or repeating any. Only the polling thread may call this method. Within a handler, the position does not
     * yet reflect the current poll.
     * <p>
     * The value is not a byte offset, because it includes a 14-bit checksum of the preceding record. It increases with
     * the replay, except that it wraps around after 256 TiB. Store all 64 bits.
     *
     * @return the position, or -1 if the client does not read a journal.
     */
    long replayedPosition();

    /**
     * Returns whether the client is still reading the history that the journal had when the client connected. Only the
     * polling thread may call this method.
     *
     * @return false once the client has caught up, or if it does not read a journal.
     */
    boolean isReplaying();

    /**
     * Keeps this client connected to its engine. The method sends a heartbeat if one is due, and checks that the engine
     * is alive. If the connection is lost and reattachment is enabled, the method also tries to reattach.
     * <p>
     * Call this method several times per <code>hearsay.clientLivenessTimeout</code>, from one thread at a time.
     * <p>
     * When no heartbeat is due, the method only reads the clock, so it is cheap enough for a busy loop. It never waits
     * for the engine, but performs file I/O when reattaching.
     *
     * @return 1 if a heartbeat was due, otherwise 0.
     * @throws IllegalStateException if {@link ClientContext#manualKeepAlive(boolean)} is not enabled.
     */
    int keepAlive();

    /**
     * Returns whether the client is attached to a running engine. The client detects a closed or dead engine promptly,
     * and a hung engine in another process after <code>hearsay.clientLivenessTimeout</code>.
     *
     * @return true if offers can succeed.
     */
    boolean isConnected();

    /**
     * Waits until the cluster has at least the given number of members. With {@link ClientContext#reattach(boolean)},
     * the wait continues across an engine restart.
     *
     * @param count the minimum number of members, including the local node.
     * @param timeout the maximum time to wait.
     * @param unit the unit of the timeout.
     * @return true if the count was reached, or false on timeout, interrupt or close.
     */
    boolean awaitMembers(int count, long timeout, TimeUnit unit);

    /**
     * Lists the live members, including the local node. Together with {@link #formerMembers()}, the list has at most
     * <code>hearsay.statusRows</code> members. This method allocates.
     *
     * @return a snapshot with the oldest member first, which is empty if the client is not connected.
     */
    List<Member> members();

    /**
     * Lists the members that have left or failed within the last hour. This method allocates.
     *
     * @return a snapshot with the oldest member first, which is empty if the client is not connected.
     */
    List<Member> formerMembers();

    /**
     * Returns whether the application or the engine has closed this client. If the engine closed the client, messages
     * can still be polled until {@link #awaitDelivery} returns false.
     *
     * @return true if the client is closed. A client that is reattaching is not closed.
     */
    boolean isClosed();

    /**
     * Returns the reason why the engine closed this client.
     *
     * @return the reason, or {@link CloseReason#NONE} if the engine has not closed the client. A client that is going
     *     to reattach also returns <code>NONE</code>.
     */
    CloseReason closeReason();

    /**
     * Returns the ID of this client, which can change on reattachment.
     *
     * @return an ID that is unique within one incarnation of the engine.
     */
    long id();

    /**
     * Returns the node ID of the attached engine. The ID changes when the client reattaches to a restarted engine,
     * which may redeliver messages that the previous engine had delivered.
     *
     * @return the node ID.
     */
    long nodeId();

    /**
     * Detaches this client from the engine. The engine still publishes all messages that the client has successfully
     * offered. Calls in progress on other threads finish normally. Buffer space that was claimed for a message stays
     * valid until the message is committed or aborted. Any thread may call this method, and repeated calls have no
     * effect. This method allocates.
     */
    @Override
    void close();
}
