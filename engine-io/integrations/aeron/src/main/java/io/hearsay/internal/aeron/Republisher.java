package io.hearsay.internal.aeron;

import io.aeron.Publication;
import io.aeron.ReservedValueSupplier;
import io.hearsay.aeron.AeronBridgeCounter;
import io.hearsay.aeron.Origins;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageHeader;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Republishes each Hearsay message on the Aeron stream for its topic, and marks the message so that no bridge forwards
 * it back. If Aeron applies back pressure, the message stays queued in the Hearsay client and is retried.
 */
final class Republisher implements ControlledMessageHandler, ReservedValueSupplier
{
    private final Int2ObjectHashMap<OutboundStream> streams;
    private final GossipClient gossip;
    private final boolean awaitsSubscribers;
    private final Origins origins;
    private final BridgeCounters counters;
    private long mark;

    Republisher(
        final Int2ObjectHashMap<OutboundStream> streams,
        final GossipClient gossip,
        final boolean awaitsSubscribers,
        final Origins origins,
        final BridgeCounters counters)
    {
        this.streams = streams;
        this.gossip = gossip;
        this.awaitsSubscribers = awaitsSubscribers;
        this.origins = origins;
        this.counters = counters;
    }

    int poll(final int limit)
    {
        return gossip.controlledPoll(this, limit);
    }

    @Override
    public Action onMessage(final DirectBuffer payload, final int offset, final int length, final MessageHeader header)
    {
        final OutboundStream stream = streams.get(header.topic());
        final boolean isExcluded = origins == (header.isLocal() ? Origins.REMOTE : Origins.LOCAL);
        if (stream == null || isExcluded || header.isPointToPoint())
        {
            counters.increment(AeronBridgeCounter.FILTERED);
            return Action.CONTINUE;
        }

        if (stream.isTooLong(length))
        {
            stream.tooLong.onDrop();
            return Action.CONTINUE;
        }

        mark = LoopMarker.of(header.nodeId());
        final long result = stream.offer(payload, offset, length, this);
        if (result > 0)
        {
            counters.increment(AeronBridgeCounter.REPUBLISHED);
            return Action.CONTINUE;
        }

        return onOfferFailed(stream, result);
    }

    private Action onOfferFailed(final OutboundStream stream, final long result)
    {
        if (result == Publication.NOT_CONNECTED && !awaitsSubscribers && !stream.registration.isOpening())
        {
            stream.notConnected.onDrop();
            return Action.CONTINUE;
        }

        if (result == Publication.NOT_CONNECTED)
        {
            counters.increment(AeronBridgeCounter.AERON_NOT_CONNECTED);
        }
        else if (result == Publication.CLOSED || result == Publication.MAX_POSITION_EXCEEDED)
        {
            counters.increment(AeronBridgeCounter.PUBLICATION_REOPENS);
            stream.registration.reopen();
        }
        else
        {
            counters.increment(AeronBridgeCounter.AERON_BACK_PRESSURED);
        }

        return Action.ABORT;
    }

    @Override
    public long get(final DirectBuffer termBuffer, final int termOffset, final int frameLength)
    {
        return mark;
    }
}
