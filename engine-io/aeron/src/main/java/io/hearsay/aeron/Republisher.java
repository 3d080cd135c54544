package io.hearsay.aeron;

import io.aeron.Publication;
import io.aeron.ReservedValueSupplier;
import io.hearsay.ControlledMessageHandler;
import io.hearsay.GossipClient;
import io.hearsay.MessageHeader;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Republishes each Hearsay message on its topic's Aeron stream, with a loop prevention marker. Under back pressure, the
 * message remains in the client's delivery ring.
 */
final class Republisher implements ControlledMessageHandler, ReservedValueSupplier
{
    private final Int2ObjectHashMap<OutStream> streams;
    private final GossipClient gossip;
    private final boolean awaitsReaders;
    private final boolean isOwnOnly;
    private final BridgeCounters counters;
    private long mark;

    Republisher(
        final Int2ObjectHashMap<OutStream> streams,
        final GossipClient gossip,
        final boolean awaitsReaders,
        final Origins origins,
        final BridgeCounters counters)
    {
        this.streams = streams;
        this.gossip = gossip;
        this.awaitsReaders = awaitsReaders;
        isOwnOnly = origins == Origins.OWN;
        this.counters = counters;
    }

    int poll(final int limit)
    {
        return gossip.controlledPoll(this, limit);
    }

    @Override
    public Action onMessage(final DirectBuffer payload, final int offset, final int length, final MessageHeader header)
    {
        final OutStream stream = streams.get(header.topic());
        if (stream == null || isOwnOnly && !header.isLocal() || header.isPointToPoint())
        {
            counters.increment(AeronBridgeCounter.NOT_WANTED);
            return Action.CONTINUE;
        }

        if (stream.isTooLong(length))
        {
            counters.increment(AeronBridgeCounter.TOO_LONG_DROPPED);
            return Action.CONTINUE;
        }

        mark = GossipMark.of(header.origin());
        final long result = stream.offer(payload, offset, length, this);
        if (result > 0)
        {
            counters.increment(AeronBridgeCounter.REPUBLISHED);
            return Action.CONTINUE;
        }

        return onRefusal(stream, result);
    }

    private Action onRefusal(final OutStream stream, final long result)
    {
        if (result == Publication.NOT_CONNECTED && !stream.registration.isRenewed())
        {
            counters.increment(
                awaitsReaders ? AeronBridgeCounter.AERON_WAITED : AeronBridgeCounter.NOT_CONNECTED_DROPPED);
            return awaitsReaders ? Action.ABORT : Action.CONTINUE;
        }

        if (result == Publication.CLOSED || result == Publication.MAX_POSITION_EXCEEDED)
        {
            counters.increment(AeronBridgeCounter.PUBLICATION_REOPENS);
            stream.registration.renew();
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
