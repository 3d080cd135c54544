package io.hearsay.internal.aeron;

import io.aeron.Aeron;
import io.aeron.ControlledFragmentAssembler;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.hearsay.aeron.AeronBridgeCounter;
import io.hearsay.engine.GossipClient;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/**
 * Forwards messages from one Aeron stream to a Hearsay topic. While Hearsay applies back pressure, the messages remain
 * in the Aeron stream.
 */
final class InboundStream implements Registration.Kind<Subscription>, ControlledFragmentHandler
{
    private final StreamAddress address;
    private final int topic;
    private final GossipClient gossip;
    private final BridgeCounters counters;
    final Registration<Subscription> registration;
    private final ControlledFragmentAssembler assembler = new ControlledFragmentAssembler(this);

    InboundStream(
        final StreamAddress address,
        final int topic,
        final GossipClient gossip,
        final BridgeCounters counters,
        final ErrorHandler errorHandler,
        final long intervalNs)
    {
        this.address = address;
        this.topic = topic;
        this.gossip = gossip;
        this.counters = counters;
        registration = new Registration<>(this, errorHandler, intervalNs);
    }

    int poll(final int limit)
    {
        final Subscription subscription = registration.resource();
        return subscription == null ? 0 : subscription.controlledPoll(assembler, limit);
    }

    @Override
    public Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        if (LoopMarker.isMark(header.reservedValue()))
        {
            counters.increment(AeronBridgeCounter.LOOPED_BACK);
            return Action.CONTINUE;
        }

        final long result = gossip.offer(buffer, offset, length, topic);
        if (result > 0)
        {
            counters.increment(AeronBridgeCounter.OFFERED);
            return Action.CONTINUE;
        }

        if (result == GossipClient.TOO_LONG)
        {
            counters.increment(AeronBridgeCounter.TOO_LONG_DROPPED);
            return Action.CONTINUE;
        }

        counters.increment(result == GossipClient.BACK_PRESSURED ?
            AeronBridgeCounter.GOSSIP_BACK_PRESSURED : AeronBridgeCounter.GOSSIP_NOT_CONNECTED);
        return Action.ABORT;
    }

    @Override
    public long add(final Aeron aeron)
    {
        assembler.clear();
        return aeron.asyncAddSubscription(
            address.channel(), address.streamId(), null, (image) -> assembler.freeSessionBuffer(image.sessionId()));
    }

    @Override
    public Subscription find(final Aeron aeron, final long registrationId)
    {
        return aeron.getSubscription(registrationId);
    }

    @Override
    public long channelStatus(final Subscription subscription)
    {
        return subscription.channelStatus();
    }
}
