package io.hearsay.internal.simnet.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.simnet.SimulatedTransport;

/**
 * The configuration that a {@link SimulatedCluster} applies to each node that it starts.
 */
final class NodeOptions
{
    final List<Consumer<Settings>> configurations = new ArrayList<>();
    Consumer<SimulatedTransport> transportConfiguration = (transport) -> {};
    Function<Settings, PacketProtection> protections = this::clearProtection;
    boolean auditsDeadlines;
    int zoneCount;
    long busyCycleNs = 5_000;
    int keyId = 0x48454152;
    int statusRows = SimulatedNode.STATUS_ROWS;
    int publicationLength = 64 * 1024;
    int deliveryLength = 256 * 1024;
    boolean hasClients = true;
    boolean keepsMessages = true;
    boolean signsBroadcasts;

    /** Creates a node's settings with reduced memory limits, then applies the test's overrides. */
    Settings newSettings()
    {
        final Settings settings = new Settings();
        settings.set(EngineOption.LOG_LENGTH, 1 << 20);
        settings.set(EngineOption.TABLE_LENGTH, 1 << 19);
        settings.set(EngineOption.MAX_ORIGINS, 1_024);
        settings.set(EngineOption.MAX_PEERS, 16_384);
        configurations.forEach((configuration) -> configuration.accept(settings));
        settings.conclude();
        return settings;
    }

    SimulatedClient newClient()
    {
        return new SimulatedClient().rings(publicationLength, deliveryLength).keepsMessages(keepsMessages);
    }

    private PacketProtection clearProtection(final Settings settings)
    {
        return new ClearProtection(keyId, ProtocolParameters.MAX_CLOCK_SKEW_NS / 1_000);
    }
}
