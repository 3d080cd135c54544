package io.hearsay.internal.status;

import java.nio.charset.StandardCharsets;
import java.util.Map;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MemberReadinessTest
{
    @ParameterizedTest
    @CsvSource({
        "1, running,  false, minority=false,         ready",
        "1, syncing,  true,  minority=false,         syncing",
        "1, '',       false, minority=false,         syncing",
        "1, degraded, true,  tables=partial,         degraded",
        "1, failed,   false, minority=false,         degraded",
        "1, closed,   false, minority=false,         closing",
        "1, running,  true,  minority=false,         out of sync",
        "1, running,  false, tables=partial,         out of sync",
        "1, running,  false, minority=true,          in minority",
        "2, running,  true,  minority=false,         suspect",
        "3, closed,   false, minority=false,         left",
        "4, running,  false, minority=false,         failed",
        "4, running,  false, reached-by-others=true, unreachable"})
    void shouldCombineFailureDetectorAndAnnouncedState(
        final long state, final String nodeState, final boolean isLagging, final String attribute, final String label)
    {
        final MemberStatus member = new MemberStatus(
            new StatusRow(1, "a", Map.of(CounterDescriptor.MEMBER_STATE, state)),
            MemberEntry.read(attribute.getBytes(StandardCharsets.UTF_8)));

        assertEquals(label, MemberReadiness.of(member, nodeState, isLagging).label());
    }
}
