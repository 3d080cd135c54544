package io.hearsay.internal.launch;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import io.hearsay.ClearCause;
import io.hearsay.DurableSubscriptionStatus;

/** Lets any thread monitor the state of the node that owns an engine, as far as it is not in the engine's file. */
public record OwnerView(
    Supplier<List<DurableSubscriptionStatus>> durables,
    Supplier<List<CacheCounts>> caches)
{
    public static final OwnerView NONE = new OwnerView(List::of, List::of);

    /** The counts of one cache. Several caches can have the same name. */
    public record CacheCounts(String name, long hits, long misses, long bypassedReads, Map<ClearCause, Long> clears)
    {
    }
}
