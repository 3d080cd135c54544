package io.hearsay.internal.core.agent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.testing.TestCounters;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;

/**
 * Provides test-controlled dependencies for one node: transport, packet protection, clocks, counters and error log.
 */
public final class NodeFixture
{
    public static final long NODE_ID = 1_000;

    public final FakeTransport transport = new FakeTransport();
    public final PassThroughProtection protection = new PassThroughProtection();
    final EngineCounters counters = TestCounters.create(4);
    public final List<Throwable> errors = new ArrayList<>();
    public long nowNs = 50 * SECOND_NS;
    public long nowUs = 1_700_000_000_000_000L;

    private final Map<Long, ScriptedPeer> peers = new HashMap<>();

    public GossipContext context(final Settings settings)
    {
        return context(settings, null);
    }

    public GossipContext context(final Settings settings, final MessageJournal journal)
    {
        return new GossipContext(
            NODE_ID,
            transport,
            protection,
            () -> nowNs,
            () -> nowUs,
            new SplittableRandom(1),
            settings.conclude(),
            counters,
            new Conditions(errors::add, () -> nowNs, () -> nowUs / 1_000),
            null,
            null,
            journal,
            null);
    }

    /** Starts a packet from the given peer, using that peer's next packet number. */
    public PacketBuilder from(final long peer, final byte type)
    {
        return peers.computeIfAbsent(peer, (id) -> new ScriptedPeer(id, () -> ++nowUs)).packet(type);
    }

    public void advance(final long ns)
    {
        nowNs += ns;
        nowUs += ns / 1_000;
    }

    public long count(final CounterDescriptor counter)
    {
        return counters.get(counter);
    }
}
