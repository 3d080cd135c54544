package io.hearsay.internal.client;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;

import io.hearsay.Member;
import io.hearsay.NotAuthorizedException;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.ResponseHandler;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.spi.Permissions;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The operations with which a {@link NodeClient} sends and serves requests. Thread-safe. */
public final class RequestClient extends ClientView
{
    RequestClient(final NodeClient client)
    {
        super(client);
    }

    public boolean isStarted()
    {
        return client.isStarted();
    }

    public long nodeId()
    {
        return client.nodeId();
    }

    public List<Member> allMembers()
    {
        return client.allMembers();
    }

    public Object connection()
    {
        return client.connection();
    }

    /** Offers a request whose server was authorized when the request was queued. */
    public long request(
        final long nodeId,
        final DirectBuffer payload,
        final int topic,
        final long timeoutNs,
        final ResponseHandler handler)
    {
        return client.api().requestAuthorized(nodeId, payload, 0, payload.capacity(), topic, timeoutNs, handler);
    }

    public long respond(final MessageHeader request, final DirectBuffer body)
    {
        return client.api().respond(request, body, 0, body.capacity());
    }

    public long failRequest(final MessageHeader request, final String reason)
    {
        return client.api().failRequest(request, reason);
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

    /** Returns the identity of a member whose join has been polled, or an empty string if it is unknown. */
    public String identityOf(final long nodeId)
    {
        return Objects.requireNonNullElse(attachment().members().identityOf(nodeId), "");
    }

    /** Returns false if the rules forbid an identity to publish to a topic, which may be that of a cache. */
    public boolean mayPublish(final String identity, final TopicName topic)
    {
        final Permissions permissions = attachment().current().permissionsOf(identity);
        final UnsafeBuffer prefix = new UnsafeBuffer(new byte[topic.prefixLength()]);
        return permissions == null || permissions.mayPublish(topic.number(), prefix, 0, topic.putPrefix(prefix, 0));
    }

    /** Lets the engine count and log a member that advertises an endpoint which it may not serve. */
    public void reportUnauthorizedServer(final long nodeId, final String endpoint)
    {
        client.rings().offerAuthorized(
            nodeId, new UnsafeBuffer(endpoint.getBytes(StandardCharsets.UTF_8)), BatchFlyweight.MEMBER_TOPIC);
    }

    /** Sends a response whose body starts with a header block. */
    public long respondWithHeaders(final MessageHeader request, final DirectBuffer body)
    {
        return client.api().requests().respond(request, Requests.STATUS_OK_WITH_HEADERS, body, 0, body.capacity());
    }

    public int maxResponseLength()
    {
        return maxMessageLength() - Requests.RESPONSE_HEADER_LENGTH;
    }

    /** Declines a request, and tells the requester why. */
    public long declineRequest(final MessageHeader request, final String reason)
    {
        return client.api().requests().decline(request, reason);
    }

    /**
     * Returns an offer that tells a node that this client executes no more requests than it has received so far. Only
     * the polling thread may call this method.
     */
    public LongSupplier closingNotice(final long nodeId)
    {
        final Requests requests = client.api().requests();
        final long lastId = requests.lastReceivedId(nodeId);
        return () -> requests.announceClosing(nodeId, lastId);
    }

    /** Returns true if a node has announced that it executes no more requests. */
    public boolean isClosing(final long nodeId)
    {
        return client.api().requests().isClosing(nodeId);
    }

    /**
     * Describes a one-way message without a subscriber. Returns null if the engine does not count its receivers, or no
     * longer counts this client, which would then mistake another client for itself.
     */
    public Discard newDiscard(final long senderId, final int topic, final TopicName name, final long sequence)
    {
        final ClientConnection connection = attachment().current();
        final int receiverCount = connection.view.receiverCount();
        return receiverCount <= 0 || !connection.isAttached() ? null :
            new Discard(senderId, topic, name, sequence, sequence, 1, clientKey(), receiverCount);
    }

    /** Sends a loss to its sender, and any other discard to this engine's clients. Returns false if the offer fails. */
    public boolean announce(final Discard discard)
    {
        final DirectBuffer body = OneWayNotices.encode(discard);
        if (discard.isLoss())
        {
            return client.api().requests().announce(discard.senderId(), Requests.STATUS_UNDELIVERED, body) > 0;
        }
        return client.api().requests().announce(nodeId(), Requests.STATUS_DISCARDED, body) > 0;
    }

    /** Returns the next discard of this engine's clients, or null. Only the polling thread may call this method. */
    public Discard pollDiscard()
    {
        return client.api().requests().oneWayNotices.poll(nodeId());
    }

    /** Returns the {@link Discard#clientKey()} of this client. */
    public long clientKey()
    {
        return client.api().requests().oneWayNotices.clientKey;
    }

    public boolean hasPendingRequests()
    {
        return client.api().requests().hasPending();
    }
}
