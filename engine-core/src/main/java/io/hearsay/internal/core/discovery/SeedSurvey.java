package io.hearsay.internal.core.discovery;

import java.util.ArrayList;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.peer.SeedFlows;
import io.hearsay.internal.core.probe.Prober;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.TableReplica;
import io.hearsay.internal.core.wire.MemberEntry;
import org.jspecify.annotations.NullMarked;

import static io.hearsay.internal.core.options.ProtocolParameters.SEED_TIMEOUT_NS;
import static io.hearsay.internal.core.spi.PacketTransport.NULL_ADDRESS;

/**
 * Tries new flows to the seed addresses that no live member advertises, because a load balancer or a NAT device sends
 * all packets of one flow to the same node, even if that node has gone.
 * <ul>
 * <li>An address is <em>shared</em> if it has led to a node with another address, which may be this node. It gets a
 *     quick series of flows before this node starts a cluster, and then a flow now and then, which merges clusters.
 * <li>Any other address gets flows only while this node has no peer, or needs to know whether the port is closed.
 * </ul>
 */
@NullMarked
public final class SeedSurvey
{
    /** With four nodes behind an address, a given node is overlooked with a probability of 0.3%. */
    private static final int FLOWS_BEFORE_START = 20;
    private static final int FLOWS_PER_ROUND = 8;

    /** The rounds follow the probes from the bound port, so that a node that starts later is usually found by those. */
    private static final long ROUND_DELAY_NS = 1_100 * CycleClock.MS_NS;
    private static final long SERIES_DELAY_NS = 500 * CycleClock.MS_NS;
    private static final long QUICK_ROUNDS_NS = 30_000 * CycleClock.MS_NS;
    private static final long QUICK_INTERVAL_NS = 1_000 * CycleClock.MS_NS;
    private static final long SLOW_INTERVAL_NS = 10_000 * CycleClock.MS_NS;
    private static final long REFLECTION_CHECK_NS = 40 * CycleClock.MS_NS;
    private static final long FLOW_DURATION_NS = 2_000 * CycleClock.MS_NS;

    /** With TCP, the next flow of a series replaces the previous one, so it has to wait for a response. */
    private static final long PROBE_WAIT_NS = 200 * CycleClock.MS_NS;
    private static final long HANDSHAKE_WAIT_NS = 500 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Timer timer;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final PeerTable peers;
    private final SeedFlows flows;
    private final Prober prober;
    private final Members members;
    private final SilentSeeds seeds;
    private final TableReplica table;
    private final ArrayList<OpenFlow> open = new ArrayList<>();

    /** The shared address whose series is waiting for a response until {@link #responseDeadlineNs}. */
    private int awaitedSeed = NULL_ADDRESS;
    private long responseDeadlineNs;
    private long roundNs;
    private int nextSeed;
    private int silentFlowNumber;

    private record OpenFlow(int address, long endNs)
    {
    }

    public SeedSurvey(
        final Env env,
        final PeerTable peers,
        final Prober prober,
        final Members members,
        final SilentSeeds seeds,
        final TableReplica table)
    {
        clock = env.clock();
        timer = env.timer(TimerId.SEED_SURVEY).handler(this::onCycle);
        counters = env.counters();
        conditions = env.conditions();
        this.peers = peers;
        flows = peers.flows();
        this.prober = prober;
        this.members = members;
        this.seeds = seeds;
        this.table = table;
    }

    /** Returns true if an address may lead to a cluster that this node has not found yet. */
    boolean isInProgress()
    {
        return awaitedSeed != NULL_ADDRESS || nextUnsurveyed() != NULL_ADDRESS;
    }

    /** Returns true if this node needs the tables, and has no peer that has them. */
    boolean isStarting()
    {
        if (table.isComplete())
        {
            return false;
        }
        final ArrayList<Peer> live = peers.ring().all();
        for (int i = 0; i < live.size(); i++)
        {
            if (!live.get(i).isNew())
            {
                return false;
            }
        }
        return true;
    }

    private int onCycle()
    {
        closeUnusedFlows();
        if (!timer.await(clock.firstCycleNs() + SERIES_DELAY_NS))
        {
            return 0;
        }

        final boolean isStarting = isStarting();
        if (isStarting)
        {
            continueSeries();
        }
        else
        {
            awaitedSeed = NULL_ADDRESS;
        }

        if (awaitedSeed == NULL_ADDRESS && timer.await(Math.max(roundNs, clock.firstCycleNs() + ROUND_DELAY_NS)))
        {
            startRound(isStarting);
            final boolean isQuick = isStarting && clock.nowNs() - clock.firstCycleNs() < QUICK_ROUNDS_NS;
            roundNs = clock.nowNs() + (isQuick ? QUICK_INTERVAL_NS : SLOW_INTERVAL_NS);
            timer.arm(roundNs);
        }
        return 0;
    }

    private void continueSeries()
    {
        final boolean isWaiting =
            awaitedSeed != NULL_ADDRESS && clock.nowNs() < responseDeadlineNs && !peers.isLocal(awaitedSeed);
        if (!isWaiting)
        {
            if (awaitedSeed != NULL_ADDRESS)
            {
                onFlowEnded(awaitedSeed);
            }
            awaitedSeed = nextUnsurveyed();
            if (awaitedSeed != NULL_ADDRESS)
            {
                responseDeadlineNs = clock.nowNs() + (prober.needsHandshake() ? HANDSHAKE_WAIT_NS : PROBE_WAIT_NS);
                flows.isShared(awaitedSeed, true);
                flows.pollAnswered(awaitedSeed);
                if (tryFlow(awaitedSeed))
                {
                    flows.addCount(awaitedSeed, 1);
                }
                else
                {
                    flows.addCount(awaitedSeed, requiredFlowCount());
                    awaitedSeed = NULL_ADDRESS;
                }
            }
        }
        timer.arm(clock.nowNs() + (awaitedSeed == NULL_ADDRESS ? PROBE_WAIT_NS : REFLECTION_CHECK_NS));
    }

    /** A silent flow may lead to a member that is paused or cut off, which gets as much time as a silent seed. */
    private int requiredFlowCount()
    {
        return clock.nowNs() - clock.firstCycleNs() < SEED_TIMEOUT_NS ?
            silentFlowNumber + FLOWS_BEFORE_START : FLOWS_BEFORE_START;
    }

    private void onFlowEnded(final int seed)
    {
        if (!flows.pollAnswered(seed))
        {
            silentFlowNumber = flows.count(seed);
        }
        final int count = flows.count(seed);
        if (count >= requiredFlowCount() && count < silentFlowNumber + FLOWS_BEFORE_START)
        {
            conditions.onError(new Warning(Warning.Code.NEW_CLUSTER,
                "Some nodes behind " + peers.describe(seed) + " have not responded, so this node may start a new " +
                "cluster. If they are running, check the network. Their tables will be merged once they respond.")
                .about(seed + 1));
        }
    }

    private int nextUnsurveyed()
    {
        int seed = peers.discovery().nextConfigured(0);
        while (seed != NULL_ADDRESS && !(isShared(seed) && flows.count(seed) < requiredFlowCount()))
        {
            seed = peers.discovery().nextConfigured(seed + 1);
        }
        return seed;
    }

    /** Continues where the previous round has stopped, so that every address of a long list gets its turn. */
    private void startRound(final boolean isStarting)
    {
        int count = 0;
        int seed = peers.discovery().nextConfigured(nextSeed);
        for (; seed != NULL_ADDRESS && count < FLOWS_PER_ROUND; seed = peers.discovery().nextConfigured(seed + 1))
        {
            flows.isShared(seed, isShared(seed));
            if (needsFlow(seed, isStarting))
            {
                tryFlow(seed);
                count++;
            }
        }
        nextSeed = Math.max(0, seed);
    }

    private boolean needsFlow(final int seed, final boolean isStarting)
    {
        if (flows.isShared(seed))
        {
            return true;
        }
        final Peer owner = peers.ownerOf(seed);
        if (seeds.isAdvertised(seed) || owner != null && peers.isLive(owner))
        {
            return false;
        }
        if (peers.livePeerCount() > 0)
        {
            return counters.get(EngineField.AWAITED_SEEDS) > 0;
        }
        return isStarting || !seeds.isVacated(seed);
    }

    private boolean isShared(final int seed)
    {
        if (seeds.isAdvertised(seed) || seeds.isVacated(seed))
        {
            return false;
        }
        final Peer owner = peers.ownerOf(seed);
        final boolean hasKnownOwner =
            owner != null && peers.isLive(owner) && members.entryOf(owner.id()) != MemberEntry.UNKNOWN;
        return flows.isShared(seed) || peers.wasLocal(seed) || hasKnownOwner;
    }

    private boolean tryFlow(final int seed)
    {
        final int flow = peers.openFlow(seed);
        if (flow == NULL_ADDRESS)
        {
            return false;
        }

        prober.contact(flow);
        if (flow != seed)
        {
            open.add(new OpenFlow(flow, clock.nowNs() + FLOW_DURATION_NS));
            timer.arm(clock.nowNs() + FLOW_DURATION_NS);
        }
        return true;
    }

    /** A node that has been found through a flow keeps it until that node is reached at its own address. */
    private void closeUnusedFlows()
    {
        for (int i = open.size() - 1; i >= 0; i--)
        {
            final OpenFlow flow = open.get(i);
            if (peers.at(flow.address) != null)
            {
                timer.armDeferrable(FLOW_DURATION_NS);
            }
            else if (!flows.isListed(flow.address) || timer.await(flow.endNs))
            {
                peers.closeFlow(flow.address);
                open.remove(i);
            }
        }
    }
}
