package io.hearsay.internal.core.discovery;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.Warning;

/**
 * Finds the <em>silent</em> seeds: the addresses that the configured discovery has listed for 30 s without a live
 * member. Addresses that come only from member records or from the journal are not seeds.
 * <p>
 * A silent seed is also <em>unreached</em> unless its last member has left or has been reported as failed. It may
 * belong to another part of the cluster, of which clients learn only through {@link EngineField#UNREACHED_SEEDS}.
 * <p>
 * The state is indexed by address handle and takes five bytes per seed, because discovery may list many addresses.
 */
public final class SilentSeeds
{
    private static final int SILENCE_MS = 30_000;
    private static final int MAX_LISTED = 16;
    private static final long MIN_INTERVAL_NS = 100 * CycleClock.MS_NS;
    private static final long INTERVAL_PER_SEED_NS = 100_000;
    private static final State[] STATES = State.values();

    private final CycleClock clock;
    private final Conditions conditions;
    private final Timer timer;
    private final EngineCounters counters;
    private final PeerTable peers;

    /** The seeds that a live member advertises. Behind NAT, that address may be unreachable even for the member. */
    private final BitSet advertised = new BitSet();

    /** The seeds whose last member, according to the member records, has left or has been reported as failed. */
    private final BitSet vacated = new BitSet();
    private byte[] states = new byte[0];

    /** The time at which a seed that is not silent was first listed or last had a member. The value wraps around. */
    private int[] sinceMs = new int[0];
    private int unreachedCount;
    private long unreachedVersion;

    private enum State
    {
        UNLISTED,
        /** The address has had no member since it was listed, which is less than 30 s ago. */
        NEW,
        /** The address has had a member within the last 30 s. */
        OCCUPIED,
        /** The address is silent, and its last member has left or has been reported as failed. */
        VACATED,
        /** The address is silent, and no member event explains that. */
        UNREACHED
    }

    SilentSeeds(final Env env, final PeerTable peers)
    {
        clock = env.clock();
        conditions = env.conditions();
        timer = env.timer(TimerId.SILENT_SEEDS).handler(this::onCycle);
        counters = env.counters();
        this.peers = peers;
    }

    /** Returns true if an address is a silent seed. */
    public boolean contains(final int address)
    {
        return address < states.length && (state(address) == State.VACATED || state(address) == State.UNREACHED);
    }

    /** Returns true if a live member, which may be this node, advertises a seed's address. */
    boolean isAdvertised(final int seed)
    {
        return advertised.get(seed);
    }

    /** Returns true if the last member that advertised a seed's address is absent. */
    boolean isVacated(final int seed)
    {
        return vacated.get(seed);
    }

    /** Records a seed of the list that is being applied, and what the member records show about its address. */
    void onListed(final int address, final boolean isAdvertised, final boolean isVacated)
    {
        if (address >= states.length)
        {
            states = Arrays.copyOf(states, peers.addressLimit());
            sinceMs = Arrays.copyOf(sinceMs, peers.addressLimit());
        }
        if (state(address) == State.UNLISTED)
        {
            transition(address, State.NEW);
        }
        advertised.set(address, isAdvertised);
        vacated.set(address, isVacated);
    }

    /** Removes the seeds that the applied list no longer contains, before their handles can be reused. */
    void onListApplied()
    {
        for (int address = 0; address < states.length; address++)
        {
            if (!peers.discovery().isConfigured(address))
            {
                transition(address, State.UNLISTED);
            }
        }
    }

    private int onCycle()
    {
        timer.armDeferrable(Math.max(MIN_INTERVAL_NS, states.length * INTERVAL_PER_SEED_NS));
        int silentCount = 0;
        long revision = 0;
        for (int address = 0; address < states.length; address++)
        {
            if (state(address) != State.UNLISTED)
            {
                update(address);
            }
            if (contains(address))
            {
                silentCount++;
                revision = 31 * revision + address + 1;
            }
        }

        if (counters.get(EngineField.ALONE) != 0)
        {
            // The node reports its seeds without delay, and has nothing to clear because it bypasses its caches.
            counters.set(CounterDescriptor.SILENT_SEEDS, Math.max(1, peers.discovery().silentSeedCount()));
        }
        else
        {
            counters.set(CounterDescriptor.SILENT_SEEDS, silentCount);
            counters.set(EngineField.UNREACHED_SEEDS, unreachedCount == 0 ? 0 : unreachedVersion);
            report(counters.get(EngineField.SYNCED) == 0 ? 0 : silentCount, revision);
        }
        return 0;
    }

    private void report(final int count, final long revision)
    {
        if (count == 0)
        {
            conditions.clear(Warning.Code.SILENT_SEEDS);
        }
        else if (!conditions.isRaised(Warning.Code.SILENT_SEEDS, 0, revision))
        {
            final String addresses = IntStream.range(0, states.length).filter(this::contains).limit(MAX_LISTED)
                .mapToObj(peers::describe).collect(Collectors.joining(", "));
            conditions.raise(new Warning(Warning.Code.SILENT_SEEDS, "No member responds at " + addresses +
                (count > MAX_LISTED ? " and " + (count - MAX_LISTED) + " more" : "") + ", which discovery lists, so " +
                "the cluster may be split. Check the firewalls and that all nodes have the same hearsay.transport, " +
                "which must be tcp where UDP is blocked, or remove retired addresses from discovery."), revision);
        }
    }

    private void update(final int address)
    {
        final Peer owner = peers.ownerOf(address);
        final boolean isOverdue = nowMs() - sinceMs[address] >= SILENCE_MS;
        final boolean isLocal = peers.wasLocal(address) || advertised.get(address);
        final boolean hasLiveOwner = owner != null && peers.isLive(owner);
        if (isLocal || hasLiveOwner)
        {
            transition(address, State.OCCUPIED);
        }
        else if (state(address) == State.NEW && isOverdue)
        {
            transition(address, vacated.get(address) ? State.VACATED : State.UNREACHED);
        }
        else if (state(address) == State.OCCUPIED && isOverdue)
        {
            transition(address, State.VACATED);
        }
        else if (state(address) == State.UNREACHED && owner != null && owner.hasDeparted())
        {
            transition(address, State.VACATED);
        }
    }

    private void transition(final int address, final State next)
    {
        if ((state(address) == State.UNREACHED) != (next == State.UNREACHED))
        {
            unreachedCount += next == State.UNREACHED ? 1 : -1;
            unreachedVersion++;
        }
        states[address] = (byte)next.ordinal();
        sinceMs[address] = nowMs();
    }

    private State state(final int address)
    {
        return STATES[states[address]];
    }

    private int nowMs()
    {
        return (int)(clock.nowNs() / CycleClock.MS_NS);
    }
}
