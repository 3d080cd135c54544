package io.hearsay.internal.aeron;

import io.aeron.Aeron;
import io.aeron.ControlledFragmentAssembler;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.hearsay.aeron.AeronBridgeCounter;
import io.hearsay.engine.GossipClient;
import io.hearsay.internal.core.spi.Warning;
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
    private final ErrorHandler errorHandler;
    final Registration<Subscription> registration;
    final Drops tooLong;
    private final ControlledFragmentAssembler assembler = new ControlledFragmentAssembler(this);
    private boolean hasReportedLoop;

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
        this.errorHandler = errorHandler;
        registration = new Registration<>(this, errorHandler, intervalNs);
        tooLong = new Drops(
            AeronBridgeCounter.TOO_LONG_DROPPED,
            "from " + address + ", because Hearsay limits a message to half of the client's publication ring. " +
            "Increase publicationRingLength in the bridge's ClientContext.",
            counters, errorHandler);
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
            onLoopedBack();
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
            tooLong.onDrop();
            return Action.CONTINUE;
        }

        counters.increment(result == GossipClient.BACK_PRESSURED ?
            AeronBridgeCounter.GOSSIP_BACK_PRESSURED : AeronBridgeCounter.GOSSIP_NOT_CONNECTED);
        return Action.ABORT;
    }

    /** Reports only the first marked message, because a loop is harmless if both bridges belong to one cluster. */
    private void onLoopedBack()
    {
        counters.increment(AeronBridgeCounter.LOOPED_BACK);
        if (!hasReportedLoop)
        {
            hasReportedLoop = true;
            errorHandler.onError(new Warning(Warning.Code.CLIENT_MESSAGES_LOST,
                "The Aeron bridge skips the messages from " + address + " whose reserved value shows that a bridge " +
                "has republished them. To forward them to this cluster, publish them with another reserved value."));
        }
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
