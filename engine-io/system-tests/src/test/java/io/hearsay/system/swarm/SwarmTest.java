package io.hearsay.system.swarm;

import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.system.check.Rule;
import io.hearsay.system.check.Violation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs a fixed set of random scenarios. {@link Swarm} runs new ones. */
class SwarmTest
{
    private static final int SHORT_SEEDS = 6;
    private static final int LONG_SEEDS = 100;

    static LongStream shortSeeds()
    {
        return LongStream.rangeClosed(1, SHORT_SEEDS);
    }

    static LongStream longSeeds()
    {
        return LongStream.rangeClosed(SHORT_SEEDS + 1, LONG_SEEDS);
    }

    @ParameterizedTest
    @MethodSource("shortSeeds")
    void shouldKeepGuarantees(final long seed)
    {
        Outcome.ofSeed(seed).assertNoViolations();
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("longSeeds")
    void shouldKeepGuaranteesWithMoreSeeds(final long seed)
    {
        Outcome.ofSeed(seed).assertNoViolations();
    }

    @Tag("long")
    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "305050, a stream ran ahead of a congested member",
        "1010570, a member below the minimum MTU blocked the broadcasts to the others",
        "1120261, the checker rejected the gap of a client whose engine was closing during a partition",
        "1130591, a returning member was reported as out of sync although too few others remained",
        "1140306, the checker rejected the gap of a joining node that a publisher reached only after peerTimeout",
        "1140366, later messages filled the reorder space and slowed the repair of the first hole",
        "1180135, a node founded a cluster because its seed had failed before sending a digest",
        "1180518, a message that was repeated two restarts after a power failure was not marked as redelivered",
        "1211296, a member refused the late expiring writes of a removed peer although it remembered its clock",
        "895007, all nodes with a message of a client crashed before they met another node",
        "895180, an engine that woke late did not renew the lease of the caches",
        "920118, the checker rejected a receipt that waited for the disk of the only member",
        "920672, an idle engine adopted a small clock step late and so extended a time to live",
        "950206, the checker counted a member toward minMembers while it changed its ID",
        "951092, an entry expired early because the clock of its unknown writer was behind",
        "1070325, the checker expected timely expiry although the clock stepped back during a restart",
        "1130972, an expired entry was read because the clock stepped back while the engine was paused",
        "1170103, maxLag lifted the backlog limit of a slow member that minMembers required",
        "1170179, the checker rejected the wait for one large message beside a starved member",
        "1170417, a pause failed the receipts of the only member while they waited for its journal",
        "1170420, the checker rejected the refusal of an expiring write from an unknown clock",
        "1170460, the checker expected a client to report the crash of an engine to which it had never attached",
        "1170813, the checker counted a requester with a full disk as a RUNNING server",
        "1170876, the checker did not count a lagging member that crashed before it was listed",
        "1140951, a clock step extended the time to live of a write that was waiting for the engine",
        "1040130, an expired entry appeared because the clock of a former node ID was removed",
        "720467, six lost probes suspended a healthy member",
        "732928, a journal closed with messages but without their sender",
        "737858, a request went to a member that only the journal remembered",
        "970129, a request went to a crashed member that was known only from its recovered messages",
        "990004, the checker rejected the repeat of a durable call that had outlasted the close timeout",
        "739540, a closing durable subscription dropped the gap of a point-to-point stream",
        "214, overlapping replacements released their closing seeds before they had met",
        "173, a stream that had ended during the initial sync cleared the caches",
        "245, a closing engine waited for an attached node that had closed",
        "850037, an attached node hid the reason why a request was declined",
        "851016, a missing session counted as a wrong key",
        "851028, a closing node waited to supply a message that it never had",
        "851040, a seed crashed after it had learned of a stream but before it had reached the publisher",
        "860172, a node founded a cluster before its restarted seed could reach a member",
        "860229, a client that had only declined requests reported undeliverable messages",
        "860265, a late write from an unknown clock started its time to live again",
        "860366, a tombstone was purged before it met a value from the other side of a partition",
        "860370, publishers stopped retaining for a member whose link had become slow",
        "860378, a paused client was not told that its closing engine had discarded its backlog",
        "872786, a delayed packet from a node's former ID made its new ID fail",
        "873514, the checker rejected the failure of a publish that was blocked when its node closed",
        "860542, the checker rejected a client's report of a full table",
        "872852, a closing node abandoned a message to a member that packet loss had suspended",
        "872867, the checker rejected a report of ephemeral entries that did not fit",
        "873003, nodes whose last source had crashed started with incomplete tables and no error",
        "873053, a restarted node accepted the lag notice for its predecessor",
        "873147, unresponsive sources with outdated RTTs used up the gap timeout",
        "881072, a small clock step ended the lease of the caches",
        "881341, the send queue grew while all members were behind",
        "881473, a joining node waited for a publisher that had left and released its only source",
        "882120, two paused clients stalled one after the other",
        "891266, the checker rejected a receipt that failed in a group with too few members",
        "891781, the checker expected the tables of an only member that had restarted without a journal",
        "892199, a restarted cluster did not wait for the members that its journals remembered",
        "893212, the checker rejected a receipt that failed in a group that had timed out",
        "893227, the only member expected another node at its own remembered address",
        "894067, a closing seed left just before a joining node repeated its probe",
        "894182, receipts omitted lagging members that were no longer a minority",
        "895208, two joining nodes kept waiting for the tables of the sources that they had released",
        "895262, the checker rejected the warning of a cluster that had formed during a partition",
        "895989, the checker rejected the cache bypass of a starved node with maxLag",
        "895858, the checker expected a restarted node to fetch messages from a partitioned publisher",
        "950236, the checker attributed the holes of a crashed publisher to maxLag",
        "951447, the checker attributed the gaps of a former node ID to maxLag",
        "951767, a member learned of an omitted push only from a probe timeout",
        "960167, the ACK of an evicted stream reported received messages as lost",
        "960458, the checker rejected a request that a paused attached node declined late",
        "960979, the checker rejected a timeout while a paused client kept the log full",
        "961302, the checker rejected the failure of a request to a former node ID",
        "961322, the checker expected a node that could not send to detect a crash",
        "961525, the checker rejected a receipt that failed in a group that had expired during a pause",
        "961585, the checker expected a second warning about a listener that had not recovered",
        "980065, the checker overlooked a source of the tables that crashed while it was catching up",
        "980363, a node took the start position of a lagging member that had crashed at its address",
        "1010016, closing with a full disk counted as a crash",
        "1060512, clients retried too rarely to show that the table was still full",
        "604823, advertisements flooded a starved member",
        "3200801, a node started a stream at the position of a member that had been paused",
        "3400079, a new node cleared its caches for a member that had been replaced",
        "3600180, the stream of a former ID was evicted before a deaf member returned",
        "3600764, a pause had inflated the probe timeout",
        "3600936, a sender crashed while its message waited behind messages that were timing out",
        "3500039, one ACK window with a long timeout held up all pushes",
        "3700037, a full peer table released the address to which a peer had moved",
        "3200841, requestAny preferred a server that was not ready to an avoided server",
        "500474, a restart repeated messages for the faster of two listeners",
        "500607, a loss failed the receipts of later evicted messages",
        "500947, a member that the relays reached was treated as a straggler"})
    void shouldKeepGuaranteesWithSeedsThatHaveFoundDefects(final long seed, final String defect)
    {
        Outcome.ofSeed(seed).assertNoViolations();
    }

    @Test
    void shouldRepeatRunWithBlockedCallbacksExactly()
    {
        final long first = Outcome.of("first", 1, CallbackScripts::closeWithPendingFutures).traceHash();

        assertEquals(first, Outcome.of("same seed", 1, CallbackScripts::closeWithPendingFutures).traceHash());
        assertNotEquals(first, Outcome.of("other seed", 2, CallbackScripts::closeWithPendingFutures).traceHash());
    }

    @ParameterizedTest
    @CsvSource({"1000, 5, false", "1000, 6, true", "999, 500, false"})
    void shouldFailLargeSwarmIfOverOnePercentOfSevereSeedsViolateOneQualityRule(
        final int seedCount, final int violatingCount, final boolean isExcessive)
    {
        final Violation slow = new Violation(Rule.SLOW_RECEIPT, null, null, null, null, "");
        final Violation needless = new Violation(Rule.NEEDLESS_WARNING, null, null, null, null, "");
        final QualityRates rates = new QualityRates();
        rates.add(0, true, List.of(needless));
        for (int seed = 1; seed < seedCount; seed++)
        {
            rates.add(seed, seed < 500, seed <= violatingCount ? List.of(slow, slow) : List.of());
        }

        assertEquals(isExcessive ? List.of(Rule.SLOW_RECEIPT) : List.of(), rates.excessive());
        assertTrue(rates.toString().contains("first in [1, 2, 3, 4, 5]"), rates::toString);
    }

    @Test
    void shouldReadTotalsFromTheOutputOfMaven()
    {
        final Totals totals = new Totals();
        totals.add("cache clears", 4_370);
        totals.add("gaps", 53);

        assertEquals(totals.toString(), Totals.parse("\u001b[0m\u001b[0m" + totals).toString());
    }
}
