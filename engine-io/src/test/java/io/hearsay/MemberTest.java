package io.hearsay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;

import org.junit.jupiter.api.Test;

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
        return new Member(id, name, address, "", "", 1, state, 1);
    }

    @Test
    void shouldFindPresentMemberByNameAddressOrId()
    {
        assertEquals(0xabc, Member.find("pricing-3", members).nodeId());
        assertEquals(0xabc, Member.find("10.0.0.5:7400", members).nodeId());
        assertEquals(0xabc, Member.find("0000000000000abc", members).nodeId());
        assertEquals(6, Member.find("pricing-4", members).nodeId());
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
        assertEquals(
            "Several members match twin. Candidates: twin, 0000000000000007, at 10.0.0.7:7400; " +
                "twin, 0000000000000008, at 10.0.0.8:7400",
            failure("twin", members));
    }

    private static String failure(final String text, final List<Member> members)
    {
        return assertThrows(IllegalArgumentException.class, () -> Member.find(text, members).nodeId()).getMessage();
    }
}
