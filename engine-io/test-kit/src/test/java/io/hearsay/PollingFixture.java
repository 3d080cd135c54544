package io.hearsay;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import org.agrona.concurrent.UnsafeBuffer;

/** Base class for tests of the polling API in virtual time. */
public abstract class PollingFixture extends SimulatedFixture
{
    public static final int TOPIC = 1;
    public static final int OTHER_TOPIC = 2;
    static final int LENGTH = 1_000;
    /** The number of messages that fill a {@linkplain #smallLog small log} and the rings of a client twice. */
    public static final int BACKLOG = 1_000;

    private static final int RING_LENGTH = 64 * 1024;
    private static final int POLL_LIMIT = 64;

    /** A member event, with the number of messages that the client had received before it. */
    public record MemberChange(Member.Event event, int receivedBefore)
    {
    }

    public static GossipEngine.Context smallLog(final GossipEngine.Context context)
    {
        return context.option("hearsay.logLength", "256k");
    }

    public static List<Integer> numbers(final int from, final int to)
    {
        return IntStream.range(from, to).boxed().toList();
    }

    public final Client attach(final Hearsay node)
    {
        return attach(node, new ClientContext());
    }

    public final Client attach(final Hearsay node, final ClientContext context)
    {
        return new Client(node, context);
    }

    /** Kills the process of a node. */
    public final void kill(final Hearsay node)
    {
        host(node.self().name()).kill();
        nodes.remove(node);
    }

    public final void close(final Hearsay node)
    {
        node.close();
        nodes.remove(node);
    }

    /** Drops all datagrams between two nodes until the network is healed. */
    public final void separate(final String name, final String other)
    {
        simulation.network().partition(List.of(host(name).address()), List.of(host(other).address()));
    }

    /** Runs an action, and returns the virtual time that it took. */
    public final Duration time(final Runnable action)
    {
        final long startNs = simulation.network().nowNs();
        action.run();
        return Duration.ofNanos(simulation.network().nowNs() - startNs);
    }

    /** A client with small rings that publishes consecutive numbers, and polls on a thread of its node. */
    public final class Client
    {
        public final GossipClient api;
        public final List<Integer> received = new ArrayList<>();
        public final List<GapCause> gaps = new ArrayList<>();

        private final List<Long> changedIds = new ArrayList<>();
        private final List<MemberChange> changes = new ArrayList<>();
        private final UnsafeBuffer message = new UnsafeBuffer(new byte[LENGTH]);
        private int nextNumber;
        private long position;
        private long intervalNs;
        private long resumeNs;

        private Client(final Hearsay node, final ClientContext context)
        {
            context.publicationRingLength(RING_LENGTH).deliveryRingLength(RING_LENGTH).errorHandler(errors::add)
                .gapHandler((nodeId, first, last, cause) -> gaps.add(cause))
                .memberHandler((event, member) ->
                {
                    changedIds.add(member.nodeId());
                    changes.add(new MemberChange(event, received.size()));
                });
            api = GossipEngine.of(node).newClient(context);
            host(node.self().name()).tryRun(this::poll, api::close);
        }

        /** Sets the number of the next message. */
        public Client from(final int number)
        {
            nextNumber = number;
            return this;
        }

        /** Offers the next message, and returns true if it was accepted. */
        public boolean offer(final int topic)
        {
            message.putInt(0, nextNumber);
            final long result = api.offer(message, 0, LENGTH, topic);
            if (result > 0)
            {
                nextNumber++;
                position = result;
            }
            return result > 0;
        }

        /** Offers messages, and waits while there is back pressure. */
        public Client publish(final int topic, final int count)
        {
            for (int i = 0; i < count; i++)
            {
                await(() -> offer(topic), "space in the ring");
            }
            return this;
        }

        public void awaitConfirmed()
        {
            await(() -> api.isConfirmed(position), "the receipt");
        }

        public void awaitReceived(final int count)
        {
            await(() -> received.size() >= count, count + " messages");
        }

        public Client stall()
        {
            resumeNs = Long.MAX_VALUE;
            return this;
        }

        public void close()
        {
            stall().api.close();
        }

        /** Resumes polling, with a pause after every 64 messages. */
        public Client pollEvery(final Duration interval)
        {
            intervalNs = interval.toNanos();
            resumeNs = 0;
            return this;
        }

        public List<MemberChange> changesOf(final long nodeId)
        {
            return IntStream.range(0, changes.size()).filter(i -> changedIds.get(i) == nodeId)
                .mapToObj(changes::get).filter(change -> change.event() != Member.Event.UPDATED).toList();
        }

        private int poll()
        {
            final long nowNs = simulation.network().nowNs();
            if (nowNs < resumeNs)
            {
                return 0;
            }

            resumeNs = nowNs + intervalNs;
            return api.poll((buffer, offset, length, header) -> received.add(buffer.getInt(offset)), POLL_LIMIT);
        }
    }
}
