package io.hearsay.aeron;

import java.util.Objects;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;

/**
 * The channel URI and stream ID that identify an Aeron stream.
 */
record StreamAddress(String channel, int streamId)
{
    StreamAddress
    {
        ChannelUri.parse(channel);
    }

    /**
     * Returns true if both addresses refer to the same stream. Endpoints are compared as text, without DNS resolution.
     */
    boolean isSamePlace(final StreamAddress other)
    {
        final ChannelUri mine = ChannelUri.parse(channel);
        final ChannelUri its = ChannelUri.parse(other.channel);
        if (streamId != other.streamId || !mine.media().equals(its.media()))
        {
            return false;
        }

        return CommonContext.IPC_MEDIA.equals(mine.media()) ||
            isSame(mine, its, CommonContext.ENDPOINT_PARAM_NAME) ||
            isSame(mine, its, CommonContext.MDC_CONTROL_PARAM_NAME);
    }

    private static boolean isSame(final ChannelUri mine, final ChannelUri its, final String name)
    {
        return mine.get(name) != null && Objects.equals(mine.get(name), its.get(name));
    }

    @Override
    public String toString()
    {
        return channel + " stream " + streamId;
    }
}
