package io.hearsay.internal.node.topic;

import java.time.Duration;

import io.hearsay.DurableSubscriptionStatus;

/** Implements {@link DurableSubscriptionStatus}. */
record DurableStatus(String topic, String name, boolean isSubscribed, Duration lag, long retryCount)
    implements DurableSubscriptionStatus
{
}
