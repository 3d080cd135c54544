package io.hearsay.perf.scale;

import io.hearsay.internal.core.config.EngineOption;

/**
 * The gossip strategies that the scale benchmark compares. They differ only in the number of hops that use push.
 */
enum Dissemination
{
    /** Every node immediately relays the message to a few peers. Anti-entropy reaches the remaining nodes. */
    PUSH("push only", 255),
    /** Nodes advertise the message in PullSync packets, and their peers request it. */
    PULL("pull only", 0),
    /** The default strategy, which uses push for the first hops and pull afterward. */
    HEARSAY("push, then pull", EngineOption.EAGER_HOPS.defaultValue());

    private final String title;
    private final long eagerHops;

    Dissemination(final String title, final long eagerHops)
    {
        this.title = title;
        this.eagerHops = eagerHops;
    }

    String title()
    {
        return title;
    }

    /** Returns the value of {@link EngineOption#EAGER_HOPS} that selects this strategy. */
    long eagerHops()
    {
        return eagerHops;
    }
}
