package io.hearsay.internal.client;

import java.util.concurrent.TimeUnit;

import io.hearsay.Member;
import io.hearsay.engine.GossipClient;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.host.Wait;
import org.agrona.DirectBuffer;

/** The operations of a {@link NodeClient} on its publication rings. Thread-safe. */
public final class RingClient extends ClientView
{
    RingClient(final NodeClient client)
    {
        super(client);
    }

    public TopicPacer pacer()
    {
        return client.pacer();
    }

    /** Returns a way to wait for space in a publication ring. */
    public Wait spaceWait()
    {
        return client.api().spaceWait;
    }

    /** Throws a {@link NotAuthorizedException} unless the rules let this node send a payload on a topic. */
    public void requirePublish(final int topic, final DirectBuffer payload)
    {
        attachment().current().requirePublish(topic, payload, 0, payload.capacity());
    }

    /** Offers a reliable broadcast, which was authorized when it was queued, to one of the publication rings. */
    public long offer(final int ring, final DirectBuffer payload, final int topic)
    {
        return attachment().offer(ring, payload, 0, payload.capacity(), topic, GossipClient.RELIABLE);
    }

    /** Offers a point-to-point message that was authorized when it was queued. */
    public long offerAuthorized(final long nodeId, final DirectBuffer payload, final int topic)
    {
        return client.api().requests().offerOneWay(nodeId, payload, 0, payload.capacity(), topic);
    }

    /** Returns the {@link ReceiptOutcome} of the messages that end in an inclusive range of a publication ring. */
    public int outcome(final int ring, final long first, final long last)
    {
        return attachment().current().publications.get(ring).outcome(first, last);
    }

    /** Returns the position up to which the engine has read a publication ring. */
    public long publishedPosition(final int ring)
    {
        return attachment().current().publications.get(ring).publishedPosition();
    }

    /** Returns a number that increases whenever the client reattaches to a restarted engine. */
    public int engineGeneration()
    {
        return attachment().current().engineGeneration();
    }

    /** Returns the position up to which a publication ring had been confirmed when the client last reattached. */
    public long confirmedBeforeReattaching(final int ring)
    {
        return attachment().current().publications.get(ring).confirmedBefore();
    }

    /** Returns true if the engine has no space for further point-to-point messages to a node. */
    public boolean isCongested(final long nodeId)
    {
        return attachment().current().pointToPoint.isCongested(nodeId);
    }

    /** Returns true while a restarted engine may not have reached the members that this client still lists. */
    public boolean isRejoining()
    {
        return (attachment().polled() != attachment().current() || attachment().members().isRejoining()) &&
            !client.reservedTable(TableLimits.RESERVED_PREFIX).awaitInitialSync(0, TimeUnit.NANOSECONDS);
    }

    /** Reports how many accepted broadcasts are not in a ring yet, so that a closing engine waits for them. */
    public void queuedCount(final int count)
    {
        attachment().current().queuedCount(count);
    }

    /** Gives all members a gap for broadcasts that this client has accepted, but will not pass to its engine. */
    public void announceAbandoned(final int count)
    {
        client.allMembers().stream().filter(Member::isPresent)
            .forEach(member -> client.api().requests().announce(member.nodeId(), Requests.STATUS_ABANDONED, count));
    }

    public void failPendingRequests()
    {
        client.api().requests().failPending();
    }

    /** Closes the whole client. */
    public void close()
    {
        client.close();
    }
}
