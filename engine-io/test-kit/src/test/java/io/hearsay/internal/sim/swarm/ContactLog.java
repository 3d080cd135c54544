package io.hearsay.internal.sim.swarm;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.sim.check.Interval;
import io.hearsay.internal.sim.check.NodeHistory;
import io.hearsay.internal.sim.check.Operation;

/**
 * Records the periods of direct contact between processes. Contact ends when no datagram has arrived for about the
 * failure detector's timeout.
 */
final class ContactLog
{
    private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(4_500);

    private record Link(NodeHistory from, NodeHistory to)
    {
    }

    private final Map<Link, List<Interval>> contacts = new HashMap<>();

    void onDatagram(final NodeHistory from, final NodeHistory to, final long nowNs)
    {
        final List<Interval> periods = contacts.computeIfAbsent(new Link(from, to), link -> new ArrayList<>());
        final int last = periods.size() - 1;
        final long startNs = last >= 0 && periods.get(last).endNs() >= nowNs ? periods.remove(last).startNs() : nowNs;
        periods.add(new Interval(startNs, nowNs + SILENCE_NS));
    }

    /** Returns true if the node that performed an operation was in direct contact with the member throughout. */
    boolean hadContact(final Operation operation, final NodeHistory member)
    {
        return contacts.getOrDefault(new Link(member, operation.node()), List.of()).stream()
            .anyMatch(period -> period.covers(operation.startNs(), operation.endNs()));
    }
}
