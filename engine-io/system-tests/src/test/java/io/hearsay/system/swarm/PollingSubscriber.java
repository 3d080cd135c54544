package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.Set;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.host.Host;
import io.hearsay.system.check.Fault;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Subscriber;
import io.hearsay.system.check.Subscriber.Mode;
import org.agrona.DirectBuffer;

/** An additional subscriber on a node that uses the polling API. The same checkers apply to it. */
final class PollingSubscriber
{
    private static final TopicName TOPIC = TopicName.of(Subscriber.EVENTS);
    private static final int POLL_LIMIT = 64;

    private final Cluster cluster;
    private final NodeHistory node;
    private final GossipClient client;
    private final Subscriber subscriber;
    private long resumeNs;

    PollingSubscriber(final Cluster cluster, final Application application, final Mode mode)
    {
        this.cluster = cluster;
        node = application.node();
        final ClientContext context = new ClientContext()
            .topics(TOPIC.number())
            .deliverLocal(true)
            .reattach(true)
            .skipWhenSlow(mode == Mode.SKIPPING)
            .errorHandler(error -> node.errors.add(new NodeHistory.ErrorReport(cluster.nowNs(), error)))
            .gapHandler(this::onGap)
            .memberHandler(this::onMember);
        client = GossipEngine.of(application.hearsay())
            .newClient(context);
        subscriber = node.subscribe("the " + mode + " client", mode, cluster.nowNs());
        application.host().start(this::doWork, client::close);
    }

    /** Stops polling for a time. */
    void stall(final Duration duration)
    {
        final Interval period = cluster.step(subscriber + " of " + node + " stops polling", duration);
        resumeNs = Math.max(resumeNs, period.endNs());
        cluster.history().faults.add(
            new Fault(Fault.Kind.BLOCKED_READER, Set.of(node), period, 0, subscriber.readerName()));
    }

    private int doWork()
    {
        if (!node.isRunning())
        {
            client.close();
            return Host.TERMINATED;
        }

        return cluster.nowNs() < resumeNs ? 0 : client.poll(this::onMessage, POLL_LIMIT);
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final Operation message = cluster.history().find(
            buffer.getStringWithoutLengthUtf8(offset + TOPIC.prefixLength(), length - TOPIC.prefixLength()));
        subscriber.add(new Subscriber.Delivery(cluster.nowNs(), message, header.nodeId(), header.sender() != null));
    }

    private void onGap(final long origin, final long first, final long last, final GapCause cause)
    {
        subscriber.add(new Subscriber.GapNotice(cluster.nowNs(), origin, origin == 0 ? last : last - first + 1, cause));
    }

    private void onMember(final Member.Event event, final Member member)
    {
        subscriber.add(new Subscriber.MemberChange(cluster.nowNs(), event, member.nodeId()));
    }
}
