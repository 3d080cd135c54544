package io.hearsay.internal.aeron;

import java.util.Objects;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;

/**
 * The channel URI and stream ID that identify an Aeron stream.
 */
public record StreamAddress(String channel, int streamId)
{
    public StreamAddress
    {
        ChannelUri.parse(Objects.requireNonNull(channel, "channel"));
    }

    /**
     * Returns true if this address and the given address refer to the same Aeron stream. The endpoints in the channel
     * URIs are compared as text, without DNS resolution.
     */
    public boolean isSameStream(final StreamAddress other)
    {
        final ChannelUri uri = ChannelUri.parse(channel);
        final ChannelUri otherUri = ChannelUri.parse(other.channel);
        if (streamId != other.streamId || !uri.media().equals(otherUri.media()))
        {
            return false;
        }

        return CommonContext.IPC_MEDIA.equals(uri.media()) ||
            isSame(uri, otherUri, CommonContext.ENDPOINT_PARAM_NAME) ||
            isSame(uri, otherUri, CommonContext.MDC_CONTROL_PARAM_NAME);
    }

    private static boolean isSame(final ChannelUri uri, final ChannelUri otherUri, final String name)
    {
        return uri.get(name) != null && Objects.equals(uri.get(name), otherUri.get(name));
    }

    @Override
    public String toString()
    {
        return channel + " stream " + streamId;
    }
}
