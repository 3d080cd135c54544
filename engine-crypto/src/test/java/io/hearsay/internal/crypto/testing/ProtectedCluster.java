package io.hearsay.internal.crypto.testing;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedClock;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;

/**
 * A simulated cluster with real encryption and an attacker who can capture and inject datagrams.
 */
public final class ProtectedCluster implements AutoCloseable
{
    public static final String ATTACKER = "10.9.9.9:9";

    private final SimulatedCluster cluster;
    private final Settings settings = new Settings().set(EngineOption.LOG_LENGTH, 1024 * 1024);
    private final List<Capture> captured = new ArrayList<>();

    /** A datagram captured from the simulated network. */
    public record Capture(String from, String to, byte[] datagram)
    {
        public byte type()
        {
            return datagram[PacketFlyweight.TYPE_OFFSET];
        }
    }

    public ProtectedCluster(final long seed)
    {
        cluster = new SimulatedCluster(seed).link(SimulatedLink.LAN);
        network().open(ATTACKER);
        network().observer((nowNs, event, from, to, packet) ->
        {
            if (event == NetworkEvent.SENT)
            {
                captured.add(new Capture(from, to, packet.clone()));
            }
        });
    }

    public ProtectedCluster set(final EngineOption option, final long value)
    {
        settings.set(option, value);
        cluster.set(option, value);
        return this;
    }

    public Settings settings()
    {
        return settings.conclude();
    }

    /** Starts the given number of nodes and lets them connect. */
    public ProtectedCluster start(final int count, final Algorithm algorithm)
    {
        cluster.protections((options) -> TestProtection.build(algorithm, TestProtection.KEY, options)).start(count);
        run(200 * MS_NS);
        cluster.mark();
        return this;
    }

    /** Starts another node and adds it to the discovery results of all nodes. */
    public SimulatedNode add(final PacketProtection protection)
    {
        final SimulatedNode node = cluster.protections((options) -> protection).add();
        node.attach(new SimulatedClient());
        cluster.discoverAll();
        return node;
    }

    public SimulatedNode node(final int index)
    {
        return cluster.node(index);
    }

    public SimulatedNetwork network()
    {
        return cluster.network();
    }

    public void crash(final int index)
    {
        cluster.crash(index);
    }

    /** Restarts a crashed node at the same address. */
    public SimulatedNode restart(final int index)
    {
        return cluster.restart(index);
    }

    /** Returns the datagrams captured since the previous call. */
    public List<Capture> takeCaptured()
    {
        final List<Capture> result = new ArrayList<>(captured);
        captured.clear();
        return result;
    }

    public void inject(final String from, final SimulatedNode to, final byte[] datagram)
    {
        network().inject(from, to.address(), datagram);
    }

    public long nowUs()
    {
        return SimulatedClock.START_US + network().nowNs() / 1_000;
    }

    public void run(final long durationNs)
    {
        cluster.run(durationNs);
    }

    /** Returns the total number of packets that a node rejected for any reason. */
    public static long rejectedCount(final SimulatedNode node)
    {
        return CounterDescriptor.of(CounterScope.ENGINE).stream()
            .filter((counter) -> counter.label().startsWith("rejected-") || counter.label().startsWith("malformed-"))
            .mapToLong(node::counter).sum();
    }

    @Override
    public void close()
    {
        cluster.nodes().forEach((node) -> node.agent().onClose());
    }
}
