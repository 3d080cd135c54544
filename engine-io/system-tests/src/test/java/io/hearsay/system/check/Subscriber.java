package io.hearsay.system.check;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.hearsay.GapCause;
import io.hearsay.Member;
import org.agrona.collections.Int2ObjectHashMap;

/** The callbacks that one subscriber received, in order. */
public final class Subscriber
{
    /** The topic for small messages, which every subscriber receives. */
    public static final String EVENTS = "events";
    /** The topic for bulk traffic, which only the listeners of a <code>Hearsay</code> node receive. */
    public static final String BULK = "bulk";

    /** The listeners of a <code>Hearsay</code> node or of an attached node, or one of the modes of a polling client. */
    public enum Mode
    {
        LISTENERS, ATTACHED, POLLING, SKIPPING
    }

    public sealed interface Event permits Delivery, GapNotice, MemberChange
    {
    }

    /** A delivery to the subscriber. The message is null if the payload matches no published message. */
    public record Delivery(long timeNs, Operation message, long nodeId, boolean hasSender) implements Event
    {
    }

    /**
     * A gap notification. The publisher's node ID and the message count are 0 if they are unknown.
     *
     * @param topic the topic whose subscription was notified, or null if the notification applies to all topics.
     */
    public record GapNotice(long timeNs, long nodeId, long count, GapCause cause, String topic) implements Event
    {
        public GapNotice(final long timeNs, final long nodeId, final long count, final GapCause cause)
        {
            this(timeNs, nodeId, count, cause, null);
        }

        boolean appliesTo(final String name)
        {
            return topic == null || topic.equals(name);
        }

        @Override
        public String toString()
        {
            return "a gap of " + count + " with the cause " + cause + " at " + History.format(timeNs);
        }
    }

    /** A member event. The address is empty if it is unknown, or if the member is the subscriber's own node. */
    public record MemberChange(long timeNs, Member.Event event, long nodeId, String address) implements Event
    {
        public MemberChange(final long timeNs, final Member.Event event, final long nodeId)
        {
            this(timeNs, event, nodeId, "");
        }

        boolean isPresent()
        {
            return event == Member.Event.JOINED || event == Member.Event.UPDATED;
        }
    }

    private final NodeHistory node;
    private final String name;
    private final Mode mode;
    private final long subscribedNs;
    private final List<Event> events = new ArrayList<>();
    private final List<MemberChange> memberChanges = new ArrayList<>();
    private final Set<Operation> redelivered = new HashSet<>();
    private final List<GapNotice> gaps = new ArrayList<>();
    private final Int2ObjectHashMap<Delivery> deliveryById = new Int2ObjectHashMap<>();
    /** The messages whose listener has been called, but has not returned. */
    private final Set<Operation> inProgress = new HashSet<>();

    Subscriber(final NodeHistory node, final String name, final Mode mode, final long subscribedNs)
    {
        this.node = node;
        this.name = name;
        this.mode = mode;
        this.subscribedNs = subscribedNs;
    }

    public void add(final Event event)
    {
        events.add(event);
        if (event instanceof Delivery delivery && delivery.message() != null)
        {
            deliveryById.putIfAbsent(delivery.message().id(), delivery);
            delivery.message().onDelivered(delivery.nodeId());
        }
        else if (event instanceof MemberChange change)
        {
            memberChanges.add(change);
        }
        else if (event instanceof GapNotice gap &&
            (gap.appliesTo(EVENTS) || gap.cause == GapCause.SLOW_CONSUMER || gap.cause == GapCause.NOT_IN_JOURNAL))
        {
            gaps.add(gap);
        }
    }

    public void markAsRedelivered(final Operation message)
    {
        redelivered.add(message);
    }

    boolean isMarkedAsRedelivered(final Operation message)
    {
        return redelivered.contains(message);
    }

    public boolean hasReceived(final Operation message)
    {
        return deliveryById.containsKey(message.id());
    }

    /**
     * Runs the part of a listener that takes time. The message counts as processed only if that part ends. If a durable
     * listener throws, the delivery does not count, because it has to be repeated.
     */
    public void process(final Operation message, final Runnable work, final BooleanSupplier isAlive)
    {
        inProgress.add(message);
        try
        {
            work.run();
        }
        catch (final Throwable ex)
        {
            if (node.hasJournal() && isAlive.getAsBoolean())
            {
                events.remove(deliveryById.remove(message.id()));
            }
            throw ex;
        }
        finally
        {
            if (isAlive.getAsBoolean())
            {
                inProgress.remove(message);
            }
        }
    }

    /** Returns the number of deliveries that repeat one of this process, or of an earlier one with its journal. */
    public long duplicateCount()
    {
        return messages().count() - deliveryById.size() + (mode != Mode.LISTENERS ? 0 : messages().distinct()
            .filter(message -> node.lineage().skip(1).anyMatch(earlier -> earlier.listener().hasReceived(message)))
            .count());
    }

    boolean hasProcessed(final Operation message)
    {
        return hasReceived(message) && !inProgress.contains(message);
    }

    long receivedNs(final Operation message)
    {
        return hasReceived(message) ? deliveryById.get(message.id()).timeNs() : History.NEVER;
    }

    Stream<Operation> messages()
    {
        return events(Delivery.class).stream().map(Delivery::message).filter(Objects::nonNull);
    }

    /** Returns what the listeners have processed in this process and in the earlier ones that used its journal. */
    Subscriber withPredecessors()
    {
        final List<NodeHistory> processes = new ArrayList<>(node.lineage().toList());
        Collections.reverse(processes);
        final Subscriber all = new Subscriber(node, name, mode, processes.get(0).startNs());
        processes.stream().map(this::in).forEach(listener -> listener.events.stream()
            .filter(event -> listener == this ||
            !(event instanceof Delivery delivery && listener.inProgress.contains(delivery.message())))
            .forEach(all::add));
        return all;
    }

    /** Returns the durable subscriber with the same name in another process of the journal. */
    Subscriber in(final NodeHistory process)
    {
        return this == node.consumer() ? process.consumer() : process.listener();
    }

    boolean isSubscribedTo(final String topic)
    {
        return mode == Mode.LISTENERS || topic.equals(EVENTS);
    }

    /** Returns the {@linkplain Fault#target() target} of a fault of this polling client. */
    public String readerName()
    {
        return EVENTS + " client " + node.subscribers.indexOf(this);
    }

    /** Returns true if the target of a fault is one of the readers whose gaps this subscriber receives. */
    boolean isReader(final String target)
    {
        return mode == Mode.LISTENERS ? !target.contains(" client ") : target.equals(readerName());
    }

    /** Returns true if different kinds of events arrive through one queue, and are therefore ordered. */
    boolean isPolling()
    {
        return mode == Mode.POLLING || mode == Mode.SKIPPING;
    }

    boolean skipsWhenSlow()
    {
        return mode == Mode.SKIPPING;
    }

    public <T extends Event> List<T> events(final Class<T> type)
    {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns each gap once, although one that affects all topics is delivered to each subscription. */
    public List<GapNotice> gaps()
    {
        return gaps;
    }

    List<MemberChange> memberChanges()
    {
        return memberChanges;
    }

    NodeHistory node()
    {
        return node;
    }

    long subscribedNs()
    {
        return subscribedNs;
    }

    @Override
    public String toString()
    {
        return name;
    }
}
