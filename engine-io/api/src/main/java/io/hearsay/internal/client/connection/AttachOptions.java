package io.hearsay.internal.client.connection;

import java.util.Arrays;
import java.util.stream.IntStream;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.History;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.shm.ClientFileDescriptor;

/** Validates a {@link ClientContext}, and derives the options that the client's file passes to the engine. */
public final class AttachOptions
{
    private static final int[] NO_TOPICS = {};

    private AttachOptions()
    {
    }

    /** Returns the topic filter including the reserved request and response topics, or null to deliver all topics. */
    static int[] topicsToDeliver(final ClientContext context)
    {
        if (context.topics() == null || context.publishOnly())
        {
            return context.publishOnly() ? NO_TOPICS : null;
        }

        final IntStream reserved = context.requestHandler() == null ?
            IntStream.of(BatchFlyweight.RESPONSE_TOPIC) :
            IntStream.of(BatchFlyweight.REQUEST_TOPIC, BatchFlyweight.RESPONSE_TOPIC);
        return IntStream.concat(reserved, Arrays.stream(context.topics())).toArray();
    }

    static int flags(final ClientContext context)
    {
        return (context.deliverLocal() ? ClientFileDescriptor.FLAG_LOCAL : 0) |
            (context.history() != null && !replays(context) ? ClientFileDescriptor.FLAG_RETAINED : 0) |
            (replays(context) ? ClientFileDescriptor.FLAG_REPLAYS : 0) |
            (context.requestHandler() != null ? ClientFileDescriptor.FLAG_RESPONDS : 0) |
            (context.skipWhenSlow() ? ClientFileDescriptor.FLAG_SKIPS : 0);
    }

    public static void validate(final ClientContext context)
    {
        final String ignored;
        if (context.deliverLocal())
        {
            ignored = "deliverLocal";
        }
        else if (context.history() != null)
        {
            ignored = "history";
        }
        else if (context.skipWhenSlow())
        {
            ignored = "skipWhenSlow";
        }
        else if (context.gapHandler() != null)
        {
            ignored = "gapHandler";
        }
        else if (context.memberHandler() != null)
        {
            ignored = "memberHandler";
        }
        else if (context.deliveryRingLength() != 0)
        {
            ignored = "deliveryRingLength";
        }
        else if (context.requestHandler() != null)
        {
            ignored = "requestHandler";
        }
        else
        {
            ignored = null;
        }
        if (context.publishOnly() && ignored != null)
        {
            throw new IllegalArgumentException(
                "Option " + ignored + " cannot be combined with publishOnly, which disables delivery.");
        }
    }

    /** Returns true if the client reads broadcasts from the engine's journal. */
    static boolean replays(final ClientContext context)
    {
        return context.history() != null && context.history().kind() != History.Kind.IN_MEMORY;
    }

    static int publicationRingLengthOr(final ClientContext context, final int defaultLength)
    {
        return context.publicationRingLength() == 0 ? defaultLength : context.publicationRingLength();
    }

    static int deliveryRingLengthOr(final ClientContext context, final int defaultLength)
    {
        if (context.publishOnly())
        {
            return ClientFileDescriptor.MIN_RING_LENGTH;
        }

        return context.deliveryRingLength() == 0 ? defaultLength : context.deliveryRingLength();
    }
}
