package io.hearsay.internal.core.discovery;

import java.util.ArrayList;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.Minority;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.DiscoveredAddresses;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.MemberEntry;
import org.jspecify.annotations.NullMarked;

import static io.hearsay.internal.core.options.ProtocolParameters.SEED_TIMEOUT_NS;

/**
 * Decides whether a node without a source for the tables may start a cluster, or is more likely to be cut off from one.
 * At least half of the entries that discovery lists must be <em>accounted for</em>: a node responds there, or there is
 * proof that none is running.
 */
@NullMarked
public final class StartRule
{
    /** Most nodes have found their cluster by then. A peer still learns of the wait before it could start one. */
    private static final long GRACE_NS = 1_000 * CycleClock.MS_NS;
    private static final long INTERVAL_NS = 100 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Timer timer;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final PeerTable peers;
    private final Members members;
    private final SilentSeeds seeds;
    private final SeedSurvey survey;
    private final int minMembers;

    public StartRule(
        final Env env, final PeerTable peers, final Members members, final SilentSeeds seeds, final SeedSurvey survey)
    {
        clock = env.clock();
        timer = env.timer(TimerId.START_RULE).handler(this::onCycle);
        counters = env.counters();
        conditions = env.conditions();
        this.peers = peers;
        this.members = members;
        this.seeds = seeds;
        this.survey = survey;
        minMembers = env.settings().getInt(EngineOption.MIN_MEMBERS);
    }

    public boolean permitsStart()
    {
        if (survey.isInProgress())
        {
            return false;
        }
        final boolean isMissingMembers = minMembers == 0 && Minority.isIn(counters);
        return hasMinMembers() || awaitedCount() == 0 && !isMissingMembers && !hasWaitingPeer();
    }

    private boolean hasMinMembers()
    {
        return minMembers > 0 && 1 + peers.livePeerCount() >= minMembers;
    }

    /** A node that lists only a waiting seed must not start the cluster in its place. */
    private boolean hasWaitingPeer()
    {
        final ArrayList<Peer> live = peers.ring().all();
        for (int i = 0; i < live.size(); i++)
        {
            if (members.entryOf(live.get(i).id()).is(MemberEntry.AWAITS_SEEDS))
            {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of further entries that have to be accounted for. */
    private int awaitedCount()
    {
        final DiscoveredAddresses discovery = peers.discovery();
        final SeedList list = discovery.list();
        int accountedCount = list.vacantCount() + (list.listsLocalNode() ? 1 : 0);
        int listedCount = accountedCount + list.unknownCount() + discovery.unusableCount();
        for (int seed = discovery.nextConfigured(0);
            seed != PacketTransport.NULL_ADDRESS;
            seed = discovery.nextConfigured(seed + 1))
        {
            listedCount++;
            accountedCount += isAccountedFor(seed) ? 1 : 0;
        }
        return Math.max(0, (listedCount + 1) / 2 - accountedCount);
    }

    private boolean isAccountedFor(final int seed)
    {
        final Peer owner = peers.ownerOf(seed);
        if (seeds.isAdvertised(seed) || peers.wasLocal(seed))
        {
            return true;
        }
        if (owner != null)
        {
            return peers.isLive(owner) || owner.isGone();
        }
        return peers.flows().hasRefused(seed);
    }

    private int onCycle()
    {
        if (!timer.await(clock.firstCycleNs() + GRACE_NS))
        {
            return 0;
        }

        final boolean isStarting = survey.isStarting();
        final int count = isStarting && peers.discovery().isSeed() && !hasMinMembers() ? awaitedCount() : 0;
        counters.set(EngineField.AWAITED_SEEDS, count);
        members.awaitsSeeds(count > 0 && peers.hasHadContact() && timer.await(peers.firstContactNs() + GRACE_NS));
        report(count);
        if (counters.get(EngineField.SYNCED) == 0)
        {
            timer.armDeferrable(INTERVAL_NS);
        }
        return 0;
    }

    private void report(final int awaitedCount)
    {
        final boolean isOverdue = clock.nowNs() - clock.firstCycleNs() >= SEED_TIMEOUT_NS;
        final Warning.Code code = isOverdue ? Warning.Code.TOO_FEW_SEEDS : Warning.Code.AWAITING_SEEDS;
        final boolean isWaiting = awaitedCount > 0 && counters.get(EngineField.SYNCED) == 0;
        if (isOverdue || !isWaiting)
        {
            conditions.clear(Warning.Code.AWAITING_SEEDS);
        }
        if (!isWaiting)
        {
            conditions.clear(Warning.Code.TOO_FEW_SEEDS);
        }
        else if (!conditions.isRaised(code, 0, awaitedCount))
        {
            final String silent = peers.describeSilentSeeds();
            conditions.raise(new Warning(code, "This node stays SYNCING, because " +
                Minority.explainWait(awaitedCount) + "." +
                (silent.isEmpty() ? "" : " No node responds at " + silent + ".")), awaitedCount);
        }
    }
}
