package io.hearsay.internal.member;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.hearsay.Member;
import io.hearsay.internal.core.wire.MemberEntry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Tests the selection among members of different versions. Version 1.0 always selects the first member. */
class OldestMemberRuleTest
{
    @ParameterizedTest
    @CsvSource({
        "old-degraded running, 0",
        "degraded old-running running, 2",
        "degraded old-running, 0",
        "degraded syncing, 0",
        "minority old-running degraded, 2"})
    void shouldSkipOnlyMembersThatStepDownInFavorOfMembersThatTakeOver(final String states, final int expected)
    {
        final List<Member> members = new ArrayList<>();
        for (final String state : states.split(" "))
        {
            final MemberEntry entry = new MemberEntry(Map.of(
                MemberEntry.STARTED, Integer.toString(1 + members.size()),
                MemberEntry.STATE, state.replace("old-", "").replace("minority", "running"),
                MemberEntry.MINORITY, state.startsWith("old-") ? "" : Boolean.toString(state.equals("minority"))));
            members.add(MemberSnapshot.of(1 + members.size(), entry, Member.State.ALIVE, 0));
        }

        assertEquals(members.get(expected), OldestMember.select(members, member -> true).orElseThrow());
    }
}
