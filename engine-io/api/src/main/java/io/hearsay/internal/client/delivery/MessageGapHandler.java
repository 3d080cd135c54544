package io.hearsay.internal.client.delivery;

import io.hearsay.engine.GapHandler;
import io.hearsay.engine.TopicName;
import org.jspecify.annotations.NullMarked;

/**
 * A gap handler that is not notified of undeliverable requests and responses. A requester learns of such a loss when
 * its request fails.
 */
@NullMarked
public interface MessageGapHandler extends GapHandler
{
    /** Reports that a node has had no subscriber for a number of one-way messages from this client's engine. */
    void onNoSubscriber(long nodeId, TopicName topic, int count);
}
