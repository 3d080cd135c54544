package io.hearsay.system.catalog;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.hearsay.system.catalog.Findings.Criterion;
import io.hearsay.system.catalog.MajorityRun.MajorityLoss;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.hearsay.system.catalog.Place.BRIDGE;
import static io.hearsay.system.catalog.Place.IN;
import static io.hearsay.system.catalog.Place.LINK;
import static io.hearsay.system.catalog.Place.LINK_IN;
import static io.hearsay.system.catalog.Place.LINK_OUT;
import static io.hearsay.system.catalog.Place.MEMBER;
import static io.hearsay.system.catalog.Place.OUT;
import static io.hearsay.system.catalog.SingleFault.Kind.BANDWIDTH;
import static io.hearsay.system.catalog.SingleFault.Kind.CLOCK_STEP;
import static io.hearsay.system.catalog.SingleFault.Kind.CORRUPTION;
import static io.hearsay.system.catalog.SingleFault.Kind.CPU;
import static io.hearsay.system.catalog.SingleFault.Kind.CRASH;
import static io.hearsay.system.catalog.SingleFault.Kind.DELAY;
import static io.hearsay.system.catalog.SingleFault.Kind.DUPLICATION;
import static io.hearsay.system.catalog.SingleFault.Kind.FULL_DISK;
import static io.hearsay.system.catalog.SingleFault.Kind.HUNG_DISK;
import static io.hearsay.system.catalog.SingleFault.Kind.JITTER;
import static io.hearsay.system.catalog.SingleFault.Kind.KILL;
import static io.hearsay.system.catalog.SingleFault.Kind.LOSS;
import static io.hearsay.system.catalog.SingleFault.Kind.MTU;
import static io.hearsay.system.catalog.SingleFault.Kind.PAUSE;
import static io.hearsay.system.catalog.SingleFault.of;

/**
 * Checks that one lasting fault of a member or a link harms no other member, and is never silent. The criteria are
 * listed in {@link Criterion}. The system property <code>catalog.case</code> selects the cases whose names
 * match a regular expression.
 */
class SingleFaultTest
{
    private static final int SIZE = 5;

    private static final List<Entry> CATALOG = List.of(
        // Rapid drops 80% of a member's inbound packets, and drops all of them for 20 s of every 40 s.
        new Entry(Tier.SMOKE, of(LOSS, 100, IN)),
        new Entry(Tier.MAIN, of(LOSS, 100, IN).intermittent(20_000, 40_000)),
        new Entry(Tier.MAIN, of(LOSS, 100, IN).idle()),
        new Entry(Tier.OTHER, of(LOSS, 100, IN).intermittent(3_000, 6_000)),
        new Entry(Tier.MAIN, of(LOSS, 97, IN)),
        new Entry(Tier.MAIN, of(LOSS, 80, IN)),
        new Entry(Tier.OTHER, of(LOSS, 80, IN).idle()),
        new Entry(Tier.OTHER, of(LOSS, 50, IN)),
        new Entry(Tier.OTHER, of(LOSS, 10, IN)),
        new Entry(Tier.SAMPLE, of(LOSS, 100, OUT)),
        new Entry(Tier.OTHER, of(LOSS, 100, OUT).intermittent(20_000, 40_000)),
        new Entry(Tier.OTHER, of(LOSS, 100, OUT).idle()),
        new Entry(Tier.OTHER, of(LOSS, 97, OUT)),
        new Entry(Tier.OTHER, of(LOSS, 80, OUT)),
        new Entry(Tier.OTHER, of(LOSS, 50, OUT)),
        new Entry(Tier.MAIN, of(LOSS, 100, MEMBER)),
        new Entry(Tier.OTHER, of(LOSS, 100, MEMBER).intermittent(8_000, 10_000)),
        new Entry(Tier.OTHER, of(LOSS, 100, MEMBER).idle()),
        new Entry(Tier.MAIN, of(LOSS, 50, MEMBER)),
        new Entry(Tier.OTHER, of(LOSS, 10, MEMBER)),

        // Partial partitions (Alfatafta et al., OSDI 2020) leave a member that reaches both sides.
        new Entry(Tier.SMOKE, of(LOSS, 100, LINK_IN)),
        new Entry(Tier.OTHER, of(LOSS, 100, LINK_IN).intermittent(20_000, 40_000)),
        new Entry(Tier.OTHER, of(LOSS, 100, LINK_IN).idle()),
        new Entry(Tier.OTHER, of(LOSS, 80, LINK_IN)),
        new Entry(Tier.MAIN, of(LOSS, 100, LINK_OUT)),
        new Entry(Tier.MAIN, of(LOSS, 100, LINK)),
        new Entry(Tier.OTHER, of(LOSS, 100, LINK).idle()),
        new Entry(Tier.OTHER, of(LOSS, 50, LINK)),
        new Entry(Tier.MAIN, of(LOSS, 100, BRIDGE)),
        new Entry(Tier.OTHER, of(LOSS, 100, BRIDGE).idle()),

        // Toxiproxy and Chaos Mesh delay, reorder, duplicate, corrupt and throttle the traffic.
        new Entry(Tier.SAMPLE, of(DELAY, 1_000, MEMBER)),
        new Entry(Tier.OTHER, of(DELAY, 1_000, IN)),
        new Entry(Tier.MAIN, of(DELAY, 3_000, IN)),
        new Entry(Tier.OTHER, of(DELAY, 12_000, IN).idle()),
        new Entry(Tier.OTHER, of(DELAY, 3_000, OUT)),
        new Entry(Tier.OTHER, of(DELAY, 3_000, MEMBER)),
        new Entry(Tier.OTHER, of(DELAY, 3_000, IN).intermittent(10_000, 20_000)),
        new Entry(Tier.OTHER, of(DELAY, 3_000, OUT).idle()),
        new Entry(Tier.OTHER, of(DELAY, 1_000, LINK)),
        new Entry(Tier.SAMPLE, of(JITTER, 50, MEMBER)),
        new Entry(Tier.OTHER, of(JITTER, 500, IN)),
        new Entry(Tier.OTHER, of(JITTER, 500, LINK_OUT)),
        new Entry(Tier.SAMPLE, of(DUPLICATION, 100, MEMBER)),
        new Entry(Tier.OTHER, of(DUPLICATION, 50, LINK)),
        new Entry(Tier.SAMPLE, of(CORRUPTION, 10, MEMBER)),
        new Entry(Tier.OTHER, of(CORRUPTION, 100, IN)),
        new Entry(Tier.OTHER, of(CORRUPTION, 50, OUT)),
        new Entry(Tier.SAMPLE, of(MTU, 1_300, MEMBER)),
        new Entry(Tier.OTHER, of(MTU, 1_300, LINK_IN)),
        new Entry(Tier.OTHER, of(MTU, 1_300, OUT).idle()),
        new Entry(Tier.OTHER, of(MTU, 1_000, IN)),
        new Entry(Tier.OTHER, of(BANDWIDTH, 256, MEMBER)),
        new Entry(Tier.SAMPLE, of(BANDWIDTH, 64, MEMBER)),
        new Entry(Tier.OTHER, of(BANDWIDTH, 64, MEMBER).intermittent(20_000, 40_000)),
        new Entry(Tier.OTHER, of(BANDWIDTH, 64, MEMBER).idle()),
        new Entry(Tier.OTHER, of(BANDWIDTH, 16, IN)),
        new Entry(Tier.OTHER, of(BANDWIDTH, 16, OUT)),
        new Entry(Tier.OTHER, of(BANDWIDTH, 16, LINK)),

        // Lifeguard stops a member's processing at intervals, and starves a member of CPU time.
        new Entry(Tier.MAIN, of(PAUSE)),
        new Entry(Tier.OTHER, of(PAUSE).intermittent(500, 1_000)),
        new Entry(Tier.MAIN, of(PAUSE).intermittent(2_000, 3_000)),
        new Entry(Tier.SAMPLE, of(PAUSE).intermittent(8_000, 10_000)),
        new Entry(Tier.OTHER, of(PAUSE).intermittent(8_000, 10_000).idle()),
        new Entry(Tier.OTHER, of(PAUSE).intermittent(20_000, 40_000)),
        new Entry(Tier.SAMPLE, of(CPU, 1, MEMBER)),
        new Entry(Tier.OTHER, of(CPU, 1, MEMBER).idle()),

        // Chaos Mesh also kills processes, steps clocks and disturbs disks.
        new Entry(Tier.SMOKE, of(CRASH)),
        new Entry(Tier.OTHER, of(CRASH).intermittent(20_000, 40_000)),
        new Entry(Tier.SAMPLE, of(KILL)),
        new Entry(Tier.OTHER, of(KILL).intermittent(2_000, 35_000)),
        new Entry(Tier.SAMPLE, of(CLOCK_STEP, 30, MEMBER)),
        new Entry(Tier.OTHER, of(CLOCK_STEP, -30, MEMBER)),
        new Entry(Tier.OTHER, of(CLOCK_STEP, 3_600, MEMBER)),
        new Entry(Tier.SAMPLE, of(FULL_DISK)),
        new Entry(Tier.SAMPLE, of(HUNG_DISK)),
        new Entry(Tier.OTHER, of(HUNG_DISK).intermittent(8_000, 10_000)));

    /** The outcomes that miss a criterion. Each is in the table of failure behavior in the guarantees. */
    private static final Map<String, Set<Criterion>> KNOWN_VIOLATIONS = Map.ofEntries(
        // Nothing has shown that the link is slow before the first burst, in which two of four requests time out.
        Map.entry("bandwidth-64kbps-member-idle-5-nodes", Set.of(Criterion.REQUESTS)),
        // Each caller's first request after each of the four onsets can time out, which is about 2% of all requests.
        // The avoidance doubles each time, so the last one can outlast the recovery time.
        Map.entry("delay-3000ms-in-for-10s-of-20s-5-nodes", Set.of(Criterion.REQUESTS, Criterion.RECOVERY)),
        // A few requests time out, and the last avoidance can outlast the recovery time as above.
        Map.entry("loss-80%-out-5-nodes", Set.of(Criterion.RECOVERY)),
        Map.entry("loss-80%-in-5-nodes-certificates", Set.of(Criterion.RECOVERY)),
        // The faulty member itself sees seven events of one other member.
        Map.entry("loss-97%-in-5-nodes-certificates", Set.of(Criterion.EVENTS, Criterion.CACHES)),
        Map.entry("loss-97%-in-24-nodes", Set.of(Criterion.EVENTS)),
        // The member has published messages, which may be invalidations, and the others cannot fetch them.
        Map.entry("loss-97%-out-5-nodes", Set.of(Criterion.CACHES)),
        Map.entry("loss-97%-in-5-nodes", Set.of(Criterion.CACHES)),
        Map.entry("loss-97%-in-3-nodes", Set.of(Criterion.CACHES)),
        Map.entry("bandwidth-64kbps-member-5-nodes", Set.of(Criterion.CACHES)), // Up to 16% of the time.
        // Fetching the member's messages takes a round trip of 12 s, and the avoidance outlasts the recovery time.
        Map.entry("delay-12000ms-in-idle-5-nodes", Set.of(Criterion.CACHES, Criterion.RECOVERY)),
        // The link cannot carry the traffic of 23 members, but works for longer than a probation between failures.
        // A member that it has declared failed can report a gap just before another member obtains the message.
        Map.entry("bandwidth-64kbps-member-24-nodes", Set.of(Criterion.EVENTS, Criterion.CACHES, Criterion.DELIVERY)));

    private enum Tier
    {
        /** A main fault that also runs in the default tier. */
        SMOKE,
        /** A main fault that also runs in the CI tier. */
        SAMPLE,
        /** A fault that also runs with 3 and 24 nodes, and with certificates. */
        MAIN,
        OTHER
    }

    private record Entry(Tier tier, SingleFault fault)
    {
    }

    record Case(SingleFault fault, int size, boolean hasCertificates)
    {
        @Override
        public String toString()
        {
            return fault + "-" + size + "-nodes" + (hasCertificates ? "-certificates" : "");
        }
    }

    static Stream<Case> smoke()
    {
        return casesOf(Tier.SMOKE);
    }

    static Stream<Case> sample()
    {
        return casesOf(Tier.SAMPLE);
    }

    private static Stream<Case> casesOf(final Tier tier)
    {
        return select(CATALOG.stream()
            .filter(entry -> entry.tier == tier).map(entry -> new Case(entry.fault, SIZE, false)));
    }

    static Stream<Case> remainder()
    {
        final List<Case> cases = new ArrayList<>();
        for (final Entry entry : CATALOG)
        {
            if (entry.tier == Tier.MAIN || entry.tier == Tier.OTHER)
            {
                cases.add(new Case(entry.fault, SIZE, false));
            }
            if (entry.tier != Tier.OTHER)
            {
                cases.add(new Case(entry.fault, 3, false));
                cases.add(new Case(entry.fault, 24, false));
                cases.add(new Case(entry.fault, SIZE, true));
            }
        }
        return select(cases.stream());
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("smoke")
    void shouldContainAndReportFault(final Case setup, @TempDir final Path directory)
    {
        verify(setup, directory);
    }

    @Tag("ci")
    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("sample")
    void shouldContainAndReportEachKindOfFault(final Case setup, @TempDir final Path directory)
    {
        verify(setup, directory);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("remainder")
    void shouldContainAndReportAllOtherFaults(final Case setup, @TempDir final Path directory)
    {
        verify(setup, directory);
    }

    @Tag("ci")
    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("majorityLosses")
    void shouldConfirmOnlyWithHalfOfTheMembers(final MajorityLoss loss)
    {
        TestCluster.test(1, cluster -> new MajorityRun(cluster).run(loss).assertViolations(Set.of(), loss.toString()));
    }

    static Stream<MajorityLoss> majorityLosses()
    {
        return Stream.of(MajorityLoss.values()).filter(SingleFaultTest::isSelected);
    }

    private static void verify(final Case setup, final Path directory)
    {
        final Path certificates = setup.hasCertificates ? directory : null;
        final Set<Criterion> tolerated = KNOWN_VIOLATIONS.getOrDefault(setup.toString(), Set.of());
        TestCluster.test(1, cluster -> new CatalogRun(cluster, setup.fault, setup.size, certificates).run()
            .assertViolations(tolerated, setup.toString()));
    }

    private static Stream<Case> select(final Stream<Case> cases)
    {
        return cases.filter(SingleFaultTest::isSelected);
    }

    private static boolean isSelected(final Object setup)
    {
        return setup.toString().matches(System.getProperty("catalog.case", ".*"));
    }
}
