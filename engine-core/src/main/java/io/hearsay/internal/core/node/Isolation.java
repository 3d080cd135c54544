package io.hearsay.internal.core.node;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.ExclusionCause;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.TableReplica;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether this node is alone or excluded, and publishes both in the engine file.
 * <ul>
 * <li>A node is <em>alone</em> until it has had contact with a member, unless discovery lists no other node.</li>
 * <li>A starting node that is alone is <em>excluded</em> while it keeps rejecting the packets from a discovery address
 * for their key or timestamp.</li>
 * <li>A running node is excluded if it loses all members after a local fault, which is a step of its clock or a
 * refused key file. Unauthenticated packets and the faults of other nodes are therefore never sufficient.</li>
 * </ul>
 */
public final class Isolation
{
    /** This time is long enough to probe each discovered address several times. */
    private static final long FIRST_CONTACT_NS = 10_000 * CycleClock.MS_NS;
    /** Rejections for a shorter time are normal, for example until a restarted node has new sessions. */
    private static final long MIN_REJECTING_NS = 1_500 * CycleClock.MS_NS;
    private static final long USUAL_CONTACT_NS = 1_000 * CycleClock.MS_NS;
    private static final long INTERVAL_NS = 100 * CycleClock.MS_NS;
    private static final int MAX_LISTED = 16;
    private static final String NO_CONTACT_REMEDY = " in the first 10 s. Check that other nodes are running, that " +
        "hearsay.discovery lists their addresses, and that they can reach this node's port too, or the address in " +
        "hearsay.advertise. All nodes need the same key, cluster name and transport, which is hearsay.transport=tcp " +
        "where UDP is blocked, and either all or none must use certificates.";

    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final TableReplica table;
    private final EngineCounters counters;
    private final Conditions conditions;
    /** The time without packets after which a series of rejections, or the contact with all members, has ended. */
    private final long silenceNs;

    /** The latest time at which discovery had listed no address. */
    private long unlistedNs;
    private ExclusionCause rejection = ExclusionCause.NONE;
    private long firstRejectionNs;
    private long lastRejectionNs;
    /** The sender and the time of the last packet that showed that a member accepts this node's packets. */
    private Peer lastMember;
    private long lastContactNs;
    private long clockStepNs = Long.MIN_VALUE;
    private long keyFileAcceptedNs;
    private ExclusionCause cause = ExclusionCause.NONE;

    public Isolation(final Env env, final PeerTable peers, final TableReplica table)
    {
        clock = env.clock();
        timer = env.timer(TimerId.ISOLATION).handler(this::onCycle);
        this.peers = peers;
        this.table = table;
        counters = env.counters();
        conditions = env.conditions();
        silenceNs = 2 * env.settings().get(EngineOption.PEER_TIMEOUT);
    }

    public boolean isExcluded()
    {
        return cause != ExclusionCause.NONE;
    }

    /** Records an authenticated packet other than a probe, which nodes also send to members that they have dropped. */
    public void onContact(final Peer member)
    {
        lastMember = member;
        lastContactNs = clock.nowNs();
    }

    public void onClockStep()
    {
        clockStepNs = clock.nowNs();
    }

    /** Records a packet that was rejected for its key or its timestamp. */
    public void onRejected(final int address, final ExclusionCause reason)
    {
        if (table.isComplete() ? reason == ExclusionCause.CLOCK_SKEW : peers.discovery().isConfigured(address))
        {
            if (clock.nowNs() - lastRejectionNs >= silenceNs)
            {
                firstRejectionNs = clock.nowNs();
            }
            lastRejectionNs = clock.nowNs();
            rejection = reason;
        }
    }

    private int onCycle()
    {
        timer.armDeferrable(INTERVAL_NS);
        final boolean isAlone = !peers.hasHadContact() && peers.expectsOtherNodes();
        counters.set(EngineField.ALONE, isAlone ? 1 : 0);
        reportContact(isAlone);

        final ExclusionCause current;
        if (table.isComplete())
        {
            current = localFault();
        }
        else if (isAlone && isRejecting())
        {
            current = rejection;
        }
        else
        {
            current = ExclusionCause.NONE;
        }
        if (current == ExclusionCause.NONE)
        {
            conditions.clear(Warning.Code.EXCLUDED);
        }
        else if (current != cause)
        {
            conditions.raise(
                new Warning(Warning.Code.EXCLUDED, "Excluded from the cluster: " + current.description() + "."));
        }
        cause = current;
        counters.set(CounterDescriptor.EXCLUSION_CAUSE, cause.ordinal());
        return 0;
    }

    private void reportContact(final boolean isAlone)
    {
        if (isAlone && !peers.discovery().hasConfiguredAddress())
        {
            unlistedNs = clock.nowNs(); // Discovery reports its own failures.
        }
        final boolean isStarting = isAlone || counters.get(EngineField.SYNCED) == 0;
        final int silentCount = isStarting ? peers.discovery().silentSeedCount() + absentCount() : 0;
        final boolean isOverdue = isAlone && timer.await(Math.max(unlistedNs, clock.firstCycleNs()) + FIRST_CONTACT_NS);
        final boolean isWaiting =
            !isOverdue && (isAlone || silentCount > 0) && timer.await(clock.firstCycleNs() + USUAL_CONTACT_NS);
        if (!isWaiting)
        {
            conditions.clear(Warning.Code.AWAITING_CONTACT);
        }
        if (!isOverdue)
        {
            conditions.clear(Warning.Code.NO_CONTACT);
        }

        final Warning.Code code = isOverdue ? Warning.Code.NO_CONTACT : Warning.Code.AWAITING_CONTACT;
        final long revision = isAlone ? silentCount : -silentCount;
        if ((isOverdue || isWaiting) && !conditions.isRaised(code, 0, revision))
        {
            conditions.raise(new Warning(code, describeContact(isAlone, isOverdue)), revision);
        }
    }

    private int absentCount()
    {
        int count = 0;
        for (int address = 0; address < peers.addressLimit(); address++)
        {
            count += isAbsent(address) ? 1 : 0;
        }
        return count;
    }

    private boolean isAbsent(final int address)
    {
        final Peer peer = peers.at(address);
        return peer != null && !peers.isLive(peer);
    }

    private String describeContact(final boolean isAlone, final boolean isOverdue)
    {
        final Stream<String> absent =
            IntStream.range(0, peers.addressLimit()).filter(this::isAbsent).limit(MAX_LISTED).mapToObj(peers::describe);
        final String silent = Stream.concat(Stream.of(peers.describeSilentSeeds()), absent)
            .filter(text -> !text.isEmpty()).collect(Collectors.joining(", "));
        if (isAlone && silent.isEmpty())
        {
            return "This node is alone and bypasses its caches, because discovery has returned no address of another " +
                "node. Check hearsay.discovery, which should also list this node if it may start a cluster.";
        }

        final String finding = isAlone ?
            "This node is alone and bypasses its caches, because no node has responded at " + silent :
            "The initial sync has not finished, and no node responds at " + silent;
        return finding + (isOverdue ? NO_CONTACT_REMEDY : ". Check hearsay.discovery and the network.");
    }

    /** Returns the local fault that has preceded the loss of all members, if any. */
    private ExclusionCause localFault()
    {
        if (counters.get(EngineField.KEY_FILE_REFUSED) == 0)
        {
            keyFileAcceptedNs = clock.nowNs();
        }
        final boolean hasRecentContact = peers.livePeerCount() > 0 && clock.nowNs() - lastContactNs < silenceNs;
        if (lastMember == null || lastMember.hasDeparted() || hasRecentContact)
        {
            return ExclusionCause.NONE;
        }
        if (keyFileAcceptedNs < Math.min(clock.nowNs(), lastContactNs + silenceNs / 2))
        {
            return ExclusionCause.KEY_FILE;
        }
        // A step can also correct a clock, so it counts only if rejections have followed it.
        return clockStepNs > lastContactNs && clockStepNs <= firstRejectionNs ?
            ExclusionCause.CLOCK_STEP : ExclusionCause.NONE;
    }

    private boolean isRejecting()
    {
        return lastRejectionNs - firstRejectionNs >= MIN_REJECTING_NS && clock.nowNs() - lastRejectionNs < silenceNs;
    }
}
