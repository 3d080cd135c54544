package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.handshake.CredentialExchange;
import io.hearsay.internal.core.handshake.KeyExchange;
import io.hearsay.internal.core.probe.MulticastProber;
import io.hearsay.internal.core.probe.PathMtuProber;
import io.hearsay.internal.core.probe.Prober;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Creates the components that establish contact with peers: the key exchange, and the probes for liveness, path MTU and
 * multicast reachability.
 */
final class ProbeWiring implements KeyExchange.Probes
{
    /** This component is null if all nodes encrypt with the shared cluster key. */
    final KeyExchange keyExchange;
    final CredentialExchange credentialExchange;
    final Prober prober;
    final PathMtuProber pathMtuProber;
    final MulticastProber multicastProber;

    ProbeWiring(final NodeComponents node, final PacketTransport transport)
    {
        keyExchange = node.credentials == null ? null : new KeyExchange(
            node.clock, node.localNode, node.peers, node.sender, node.credentials, node.random, node.settings,
            node.counters, node.errorHandler, transport);
        credentialExchange = node.credentials == null ? null :
            new CredentialExchange(node.clock, node.peers, node.sender, node.credentials, node.random, node.counters);
        prober = new Prober(node.clock, node.peers, node.sender, node.counters, keyExchange);
        pathMtuProber =
            new PathMtuProber(node.clock, node.peers, node.sender, node.settings, node.errorHandler, transport, prober);
        multicastProber = new MulticastProber(
            node.clock, node.topology, node.peers, node.sender, node.settings, prober, transport.hasMulticast());
        if (keyExchange != null)
        {
            keyExchange.probes(this);
        }
    }

    @Override
    public void probe(final int address, final long nodeId)
    {
        prober.probe(address, null, nodeId);
    }

    @Override
    public void restartMulticast()
    {
        multicastProber.restart();
    }
}
