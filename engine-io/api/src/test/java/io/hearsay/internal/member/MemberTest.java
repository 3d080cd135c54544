package io.hearsay.internal.member;

import java.util.List;

import io.hearsay.Member;
import io.hearsay.internal.core.wire.MemberEntry;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class MemberTest
{
    private final List<Member> members = List.of(
        member(0xabc, "pricing-3", "10.0.0.5:7400", Member.State.ALIVE),
        member(5, "pricing-4", "10.0.0.6:7400", Member.State.FAILED),
        member(6, "pricing-4", "10.0.0.6:7400", Member.State.SUSPECT),
        member(7, "twin", "10.0.0.7:7400", Member.State.ALIVE),
        member(8, "twin", "10.0.0.8:7400", Member.State.ALIVE));

    private static Member member(final long id, final String name, final String address, final Member.State state)
    {
        return MemberSnapshot.of(id, entry(name, address, 1), state, 1);
    }

    @Test
    void shouldFindPresentMemberByNameAddressOrId()
    {
        assertEquals(0xabc, MemberSnapshot.require("pricing-3", members).nodeId());
        assertEquals(0xabc, MemberSnapshot.require("10.0.0.5:7400", members).nodeId());
        assertEquals(0xabc, MemberSnapshot.require("0000000000000abc", members).nodeId());
        assertEquals(6, MemberSnapshot.require("pricing-4", members).nodeId());
    }

    @Test
    void shouldListCandidatesIfLookupFails()
    {
        for (final String unknown : List.of("0000000000000005", "abc", "../x", ""))
        {
            assertEquals(
                "No member matches " + unknown + ". Candidates: pricing-3, 0000000000000abc, at 10.0.0.5:7400",
                failure(unknown, members.subList(0, 2)));
        }
    }

    @Test
    void shouldResolveSharedNameToResponsiveMemberThatStartedLast()
    {
        final Member older = twin(9, 1, Member.State.ALIVE);

        assertEquals(2, MemberSnapshot.require("twin", List.of(twin(2, 5, Member.State.ALIVE), older)).nodeId());
        assertEquals(9, MemberSnapshot.require("twin", List.of(twin(2, 5, Member.State.SUSPECT), older)).nodeId());
        assertEquals(9, MemberSnapshot.require("twin", List.of(older, twin(2, 1, Member.State.ALIVE))).nodeId());
    }

    private static Member twin(final long id, final long startedMs, final Member.State state)
    {
        return MemberSnapshot.of(id, entry("twin", "10.0.0." + id + ":7400", startedMs), state, 1);
    }

    private static MemberEntry entry(final String name, final String address, final long startedMs)
    {
        return MemberEntry.UNKNOWN.with(MemberEntry.NAME, name).with(MemberEntry.ADDRESS, address)
            .with(MemberEntry.STARTED, Long.toString(startedMs));
    }

    private static String failure(final String text, final List<Member> members)
    {
        return assertThrows(IllegalArgumentException.class, () -> MemberSnapshot.require(text, members)).getMessage();
    }
}
