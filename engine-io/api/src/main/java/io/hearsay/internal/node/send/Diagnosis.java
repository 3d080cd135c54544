package io.hearsay.internal.node.send;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

import io.hearsay.Gap;
import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.delivery.MemberMap;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.LimitCause;
import io.hearsay.internal.core.counters.Minority;
import io.hearsay.internal.core.counters.ReceiptFailure;
import io.hearsay.internal.node.callback.MessageGap;
import io.hearsay.internal.shm.ReceiptOutcome;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.Limit;

/** Explains what limits or fails a node's operations. Thread-safe. */
public final class Diagnosis
{
    private final NodeClient client;
    private final ToLongFunction<CounterDescriptor> counters;
    private final MemberMap members;
    private volatile Map.Entry<Long, String> lastAbsent;

    private record ExplainedGap(long nodeId, long count, GapCause cause, Set<String> topics, String text) implements Gap
    {
        @Override
        public String toString()
        {
            return text;
        }
    }

    public Diagnosis(
        final NodeClient client,
        final ToLongFunction<CounterDescriptor> counters,
        final MemberMap members)
    {
        this.client = client;
        this.counters = counters;
        this.members = members;
    }

    /** Returns a gap whose text names the publisher, and says whether this node is out of sync. */
    public Gap explainGap(final MessageGap gap)
    {
        final boolean isLagging = gap.cause() == GapCause.LOST && counters.applyAsLong(CounterDescriptor.LAGGING) != 0;
        if (gap.nodeId() == 0 && !isLagging)
        {
            return gap;
        }
        return new ExplainedGap(gap.nodeId(), gap.count(), gap.cause(), gap.topics(), gap.describe("member " +
            describe(gap.nodeId())) + (isLagging ? ". The node is out of sync, so publishers do not wait for it" : ""));
    }

    String explainPacing(final TopicName topic, final long memberId)
    {
        return "the topic is at its rate limit. " + LimitCause.LISTENER.explain(topic.toString(), describe(memberId)) +
            ".";
    }

    String explainFullQueue(final Object flow)
    {
        return "the queue for " + describeFlow(flow) + " is full" + (flow instanceof Long ?
            ", because that member is not receiving fast enough. Check its load and its network connection." :
            explainLimit());
    }

    String explainPendingFutures(final Object flow)
    {
        return "too many futures are incomplete for " + describeFlow(flow) + ". Wait for some of them, and do not " +
            "block in their stages.";
    }

    /** Describes the {@link ReceiptOutcome} of a receipt that has failed, which is pending after a timeout. */
    String explainUnconfirmed(final int outcome, final long timeoutNs)
    {
        if (outcome == ReceiptOutcome.PENDING)
        {
            return "Delivery was not confirmed within " + TimeUnit.NANOSECONDS.toMillis(timeoutNs) + " ms" +
                explainLimit() + " The message may still be delivered.";
        }

        final ReceiptFailure failure = ReceiptFailure.of(counters.applyAsLong(CounterDescriptor.RECEIPT_FAILURE_CAUSE));
        final int memberCount = ReceiptOutcome.memberCount(outcome);
        final int minMembers = client.api().minMembers();
        if (memberCount > 0 && memberCount < minMembers)
        {
            return "Delivery was not confirmed: too few members acknowledged the message (" + memberCount +
                " including this node, but hearsay.minMembers is " + minMembers +
                "). Check that the other members are running and reachable.";
        }
        if (outcome == ReceiptOutcome.UNKNOWN)
        {
            return "Delivery was not confirmed: the node was disconnected from its engine.";
        }
        final String detail = failure == ReceiptFailure.MINORITY ?
            Minority.explain(client.engine()::field) :
            describe(counters.applyAsLong(CounterDescriptor.RECEIPT_FAILURE_MEMBER));
        return "Delivery was not confirmed: " + failure.explain(detail) + ".";
    }

    /** Ends a sentence, and adds the cause that limits the broadcasts if the engine knows it. */
    private String explainLimit()
    {
        final Limit limit = client.engine().limit();
        return limit == null || limit.cause() == LimitCause.LISTENER ? "." : ". " + limit.explain() + ".";
    }

    private String describeFlow(final Object flow)
    {
        if (flow instanceof Long nodeId)
        {
            return "member " + describe(nodeId);
        }
        return flow instanceof TopicName ? "topic \"" + flow + "\"" : flow.toString();
    }

    /** Reading the engine's member list is too expensive for each rejected operation, so the result is reused. */
    private String describe(final long nodeId)
    {
        for (final Member member : members.present())
        {
            if (member.nodeId() == nodeId)
            {
                return member.toString();
            }
        }

        Map.Entry<Long, String> absent = lastAbsent;
        if (absent == null || absent.getKey() != nodeId)
        {
            absent = Map.entry(nodeId, client.engine().allMembers().stream().filter(member -> member.nodeId() == nodeId)
                .findFirst().map(Member::toString).orElseGet(() -> Amounts.nodeId(nodeId)));
            lastAbsent = absent;
        }
        return absent.getValue();
    }
}
