package io.hearsay.internal.spring;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

import io.hearsay.Health;
import io.hearsay.Hearsay;
import io.hearsay.Member;

/** The result of a health check, independent of the version of Spring Boot. */
public record NodeHealth(boolean isUp, Map<String, Object> details)
{
    public static NodeHealth of(final Hearsay node)
    {
        final Hearsay.State state = node.state();
        if (state == Hearsay.State.CREATED || state == Hearsay.State.CLOSED || state == Hearsay.State.FAILED)
        {
            return of(state, List.of(), node.health());
        }

        final List<Member> others = new ArrayList<>(node.members());
        others.addAll(node.formerMembers());
        others.remove(node.self());
        return of(state, others, node.health());
    }

    /** Reports UP if the node is running. The failure of other members must not take a survivor out of service. */
    public static NodeHealth of(final Hearsay.State state, final List<Member> others, final Health health)
    {
        // A node that has restarted can have several entries with the same name, of which the healthiest counts.
        final Map<String, Member.State> states = new TreeMap<>();
        others.stream().filter(member -> member.state() != Member.State.LEFT).forEach(
            member -> states.merge(member.name(), member.state(), BinaryOperator.minBy(Comparator.naturalOrder())));
        return new NodeHealth(
            state == Hearsay.State.RUNNING,
            new TreeMap<>(
                Map.of("state", state, "members", states, "problems", health.problems(), "notices", health.notices())));
    }
}
