package io.hearsay.internal.status;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.LimitCause;
import io.hearsay.internal.core.counters.TopicTable;

/**
 * The cause that has been limiting an engine's publishing for several seconds.
 *
 * @param member the untrusted name of the member, which may be the engine's own node.
 * @param topic  the untrusted name of the busiest topic, or an empty string.
 */
public record Limit(LimitCause cause, long memberId, String member, String topic)
{
    /** Returns the current limit, or null if there is none. */
    public static Limit of(final EngineStatus status)
    {
        final LimitCause cause = LimitCause.of(status.get(CounterDescriptor.LIMIT_CAUSE));
        if (cause == LimitCause.NONE)
        {
            return null;
        }

        final long memberId = status.get(CounterDescriptor.LIMIT_MEMBER);
        return new Limit(
            cause,
            memberId,
            status.nameOf(memberId),
            TopicTable.labelOf(status.get(CounterDescriptor.LIMIT_TOPIC), status.topics()));
    }

    /** Returns the cause and the remedy, without a final period. */
    public String explain()
    {
        return cause.explain(topic, member);
    }
}
