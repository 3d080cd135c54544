package io.hearsay.internal.member;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.hearsay.Member;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.wire.MemberEntry;
import org.jspecify.annotations.NullMarked;

/** Selects the member on which <code>isOldest</code> is true. All nodes apply this rule to the same records. */
@NullMarked
public final class OldestMember
{
    private OldestMember()
    {
    }

    /** Selects among the live members, and among the failed members that others still reach. */
    public static Optional<Member> select(final List<Member> members, final Predicate<? super Member> isCandidate)
    {
        final List<Member> candidates = members.stream()
            .filter(member -> member.isPresent() || entryOf(member).is(MemberEntry.REACHED_BY_OTHERS))
            .filter(isCandidate).sorted(MemberSnapshot.OLDEST_FIRST).toList();

        // A member without the attribute neither steps down, nor takes over from a member that does.
        final Optional<Member> first = candidates.stream().findFirst();
        if (first.isEmpty() || entryOf(first.get()).get(MemberEntry.MINORITY).isEmpty())
        {
            return first;
        }

        final List<Member> eligible =
            candidates.stream().filter(member -> entryOf(member).get(MemberEntry.MINORITY).equals("false")).toList();
        final Optional<Member> oldest = eligible.stream().findFirst();
        if (oldest.isEmpty() || !entryOf(oldest.get()).get(MemberEntry.STATE).equals(NodeState.DEGRADED.label()))
        {
            return oldest;
        }
        return eligible.stream().filter(member -> MemberSnapshot.isRunning(entryOf(member))).findFirst()
            .or(() -> oldest);
    }

    /** Returns a copy of a member whose record shows that it is degraded. */
    public static Member degraded(final Member member)
    {
        final MemberSnapshot snapshot = (MemberSnapshot)member;
        final MemberEntry entry = snapshot.entry().with(MemberEntry.STATE, NodeState.DEGRADED.label());
        return MemberSnapshot.of(snapshot.nodeId(), entry, snapshot.state(), snapshot.lastSeenMs());
    }

    private static MemberEntry entryOf(final Member member)
    {
        return ((MemberSnapshot)member).entry();
    }
}
