package io.hearsay.internal.launch;

import java.util.List;
import java.util.function.Supplier;

import io.hearsay.DurableSubscriptionStatus;

/**
 * Lets any thread monitor the durable subscriptions of the node that owns an engine. They are not in the engine's file.
 */
public record DurableView(Supplier<List<DurableSubscriptionStatus>> statuses, Supplier<List<String>> notices)
{
    public static final DurableView NONE = new DurableView(List::of, List::of);
}
