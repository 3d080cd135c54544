package io.hearsay.internal.aeron;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.ReservedValueSupplier;
import io.hearsay.aeron.AeronBridgeCounter;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/**
 * An Aeron stream on which Hearsay topics are republished.
 */
final class OutboundStream implements Registration.Kind<ExclusivePublication>
{
    private final StreamAddress address;
    final Registration<ExclusivePublication> registration;
    final Drops notConnected;
    final Drops tooLong;

    OutboundStream(
        final StreamAddress address,
        final BridgeCounters counters,
        final ErrorHandler errorHandler,
        final long intervalNs)
    {
        this.address = address;
        registration = new Registration<>(this, errorHandler, intervalNs);
        notConnected = new Drops(
            AeronBridgeCounter.NOT_CONNECTED_DROPPED,
            "for " + address + ", because the stream had no subscriber or the media driver was unavailable. " +
            "Set awaitSubscribers(true) to wait instead.",
            counters, errorHandler);
        tooLong = new Drops(
            AeronBridgeCounter.TOO_LONG_DROPPED,
            "for " + address + ", because Aeron limits a message to one eighth of the term length, and to 16 MiB. " +
            "Increase term-length in the channel.",
            counters, errorHandler);
    }

    /** Returns true if a message is too long for the Aeron publication, whose limit is 1/8 of its term buffer. */
    boolean isTooLong(final int length)
    {
        final ExclusivePublication publication = registration.resource();
        return publication != null && length > publication.maxMessageLength();
    }

    /**
     * Offers a message to the Aeron publication. The caller must have checked {@link #isTooLong}. Returns the new
     * stream position or a negative {@link Publication} error code.
     */
    long offer(final DirectBuffer buffer, final int offset, final int length, final ReservedValueSupplier mark)
    {
        final ExclusivePublication publication = registration.resource();
        return publication == null ? Publication.NOT_CONNECTED : publication.offer(buffer, offset, length, mark);
    }

    @Override
    public long add(final Aeron aeron)
    {
        return aeron.asyncAddExclusivePublication(address.channel(), address.streamId());
    }

    @Override
    public ExclusivePublication find(final Aeron aeron, final long registrationId)
    {
        return aeron.getExclusivePublication(registrationId);
    }

    @Override
    public long channelStatus(final ExclusivePublication publication)
    {
        return publication.channelStatus();
    }
}
