package io.hearsay.internal.sim.check;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

import io.hearsay.GapCause;
import io.hearsay.Member;

/** The callbacks that one subscriber received, in order. */
public final class Subscriber
{
    public sealed interface Event permits Delivery, GapNotice, MemberChange
    {
    }

    /** A delivery to the subscriber. The message is null if the payload matches no published message. */
    public record Delivery(long timeNs, Operation message, long nodeId, boolean hasSender) implements Event
    {
    }

    /** A gap notification. The publisher's node ID and the message count are 0 if they are unknown. */
    public record GapNotice(long timeNs, long nodeId, long count, GapCause cause) implements Event
    {
    }

    public record MemberChange(long timeNs, Member.Event event, long nodeId) implements Event
    {
        boolean isPresent()
        {
            return event == Member.Event.JOINED || event == Member.Event.UPDATED;
        }
    }

    private final NodeHistory node;
    private final String name;
    private final boolean isOrdered;
    private final long subscribedNs;
    private final List<Event> events = new ArrayList<>();
    private final List<MemberChange> memberChanges = new ArrayList<>();
    private final List<GapNotice> gaps = new ArrayList<>();
    private final BitSet received = new BitSet();

    Subscriber(final NodeHistory node, final String name, final boolean isOrdered, final long subscribedNs)
    {
        this.node = node;
        this.name = name;
        this.isOrdered = isOrdered;
        this.subscribedNs = subscribedNs;
    }

    public void add(final Event event)
    {
        events.add(event);
        if (event instanceof Delivery delivery && delivery.message() != null)
        {
            received.set(delivery.message().id());
            delivery.message().onDelivered(delivery.nodeId());
        }
        else if (event instanceof MemberChange change)
        {
            memberChanges.add(change);
        }
        else if (event instanceof GapNotice gap)
        {
            gaps.add(gap);
        }
    }

    public boolean hasReceived(final Operation message)
    {
        return received.get(message.id());
    }

    public <T extends Event> List<T> events(final Class<T> type)
    {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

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

    boolean isOrdered()
    {
        return isOrdered;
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
