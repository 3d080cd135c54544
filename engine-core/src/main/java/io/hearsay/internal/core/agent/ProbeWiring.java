package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.probe.DelayMonitor;
import io.hearsay.internal.core.probe.MulticastProber;
import io.hearsay.internal.core.probe.PathMtuProber;
import io.hearsay.internal.core.probe.Prober;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.security.admission.CertificatePolicy;
import io.hearsay.internal.core.security.admission.RecordVerifier;
import io.hearsay.internal.core.security.admission.SharedKeyPolicy;
import io.hearsay.internal.core.security.handshake.CredentialExchange;
import io.hearsay.internal.core.security.handshake.KeyExchange;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Creates the components that establish contact with peers: the key exchange, and the probes for liveness, path MTU and
 * multicast reachability.
 */
final class ProbeWiring implements KeyExchange.Probes
{
    final SecurityPolicy security;
    final Prober prober;
    final DelayMonitor delayMonitor;
    final PathMtuProber pathMtuProber;
    final MulticastProber multicastProber;

    ProbeWiring(final NodeComponents node, final PacketTransport transport)
    {
        security = node.credentials == null ? new SharedKeyPolicy() : newCertificatePolicy(node, transport);
        prober = new Prober(node.env, node.peers, node.sender, security);
        delayMonitor = new DelayMonitor(node.env, node.peers, prober);
        pathMtuProber = new PathMtuProber(node.env, node.peers, node.sender, transport, prober);
        multicastProber = new MulticastProber(
            node.env, node.topology, node.peers, node.sender, prober, transport.hasMulticast());
    }

    private static CertificatePolicy newCertificatePolicy(final NodeComponents node, final PacketTransport transport)
    {
        final KeyExchange keyExchange = new KeyExchange(
            node.env, node.localNode, node.peers, node.sender, node.credentials, transport);
        final CredentialExchange exchange = new CredentialExchange(node.env, node.peers, node.sender, node.credentials);
        final RecordVerifier verifier = new RecordVerifier(node.env, node.peers, node.credentials, exchange);
        return new CertificatePolicy(
            node.env, node.credentials, keyExchange, exchange, verifier, node.authorization, transport);
    }

    @Override
    public void probe(final int address, final long nodeId)
    {
        prober.probe(address, null, nodeId);
    }
}
