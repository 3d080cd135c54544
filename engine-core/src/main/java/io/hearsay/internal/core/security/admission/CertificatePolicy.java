package io.hearsay.internal.core.security.admission;

import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.security.Authorization;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.security.handshake.CredentialExchange;
import io.hearsay.internal.core.security.handshake.KeyExchange;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.ControlFlyweight;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;

/** Admits nodes by their certificates, establishes a session with each peer, and signs and verifies member records. */
public final class CertificatePolicy implements SecurityPolicy
{
    private final Credentials credentials;
    private final KeyExchange keyExchange;
    private final CredentialExchange credentialExchange;
    private final RecordVerifier verifier;
    private final Authorization authorization;
    private final PacketTransport transport;
    private final EngineCounters counters;
    private final Conditions conditions;

    /** A new ID is generated in the background. It is 0 until it is ready. */
    private long generatedId;
    private boolean isGeneratingId;

    public CertificatePolicy(
        final Env env,
        final Credentials credentials,
        final KeyExchange keyExchange,
        final CredentialExchange credentialExchange,
        final RecordVerifier verifier,
        final Authorization authorization,
        final PacketTransport transport)
    {
        this.credentials = credentials;
        this.keyExchange = keyExchange;
        this.credentialExchange = credentialExchange;
        this.verifier = verifier;
        this.authorization = authorization;
        this.transport = transport;
        counters = env.counters();
        conditions = env.conditions();
    }

    /** Completes the policy with the components that depend on it. Must be called before the first duty cycle. */
    public void bind(final Env env, final PeerTable peers, final KeyExchange.Probes probes, final Members members)
    {
        keyExchange.probes(probes);
        new AdmissionEnforcer(env, peers, credentials, keyExchange, credentialExchange, members).start();
    }

    @Override
    public boolean usesSessions()
    {
        return true;
    }

    @Override
    public boolean canSendTo(final Peer peer)
    {
        return peer != null && credentials.hasSession(peer.id());
    }

    @Override
    public void connect(final int address)
    {
        keyExchange.connect(address);
    }

    @Override
    public void onHandshake(final int address, final DirectBuffer buffer, final int body)
    {
        keyExchange.onPacket(address, buffer, body);
    }

    @Override
    public boolean intercept(final int address, final DirectBuffer buffer, final int packet)
    {
        final long nodeId = PacketFlyweight.sender(buffer, packet);
        final int body = packet + PacketFlyweight.BODY_OFFSET;
        final int kind = PacketFlyweight.type(buffer, packet) == PacketFlyweight.CREDENTIALS ?
            ControlFlyweight.kind(buffer, body) : 0;
        final boolean isHeld = keyExchange.barrier().hold(address, nodeId);
        if (kind == ControlFlyweight.CRL_QUERY && keyExchange.hasVerified(address, nodeId))
        {
            keyExchange.barrier().onResponse(nodeId, false);
            credentialExchange.onQuery(address, nodeId, buffer, body, isHeld);
        }
        else if (kind == ControlFlyweight.CRLS && isHeld)
        {
            credentialExchange.onCrls(
                nodeId, buffer, body, isEmpty -> keyExchange.barrier().onResponse(nodeId, isEmpty));
        }
        else if (isHeld)
        {
            counters.increment(CounterDescriptor.HANDSHAKES_REJECTED);
        }
        return isHeld || kind == ControlFlyweight.CRL_QUERY;
    }

    @Override
    public boolean isAdmitting()
    {
        return keyExchange.barrier().isAdmitting();
    }

    @Override
    public void onAdmitted(final Peer peer)
    {
        keyExchange.onAdmitted(peer);
        conditions.onEvent("Admitted " + identity(peer.id()) + " with the certificate serial number " +
            serial(peer.id()) + " as node " + HexFormat.of().toHexDigits(peer.id()) + " at " +
            transport.describe(peer.address()) + ".");
    }

    @Override
    public void onUnauthorizedServer(final long nodeId, final String endpoint)
    {
        authorization.onUnauthorizedServer(nodeId, endpoint);
    }

    @Override
    public String serial(final long nodeId)
    {
        return credentials.serial(nodeId);
    }

    @Override
    public void onCredentials(final Peer peer, final DirectBuffer buffer, final int body)
    {
        credentialExchange.onPacket(peer, buffer, body);
    }

    @Override
    public void requestCredential(final Peer peer, final long nodeId)
    {
        credentialExchange.requestCredential(peer, nodeId);
    }

    @Override
    public String pollCloneAddress()
    {
        return keyExchange.pollCloneAddress();
    }

    @Override
    public long pollNewId(final LongSupplier randomIds)
    {
        if (!isGeneratingId)
        {
            isGeneratingId = true;
            keyExchange.renewId(id -> generatedId = id);
        }

        return generatedId;
    }

    @Override
    public void onIdRenewed()
    {
        keyExchange.reconnectAll();
        generatedId = 0;
        isGeneratingId = false;
    }

    @Override
    public String identity(final long nodeId)
    {
        return credentials.identity(nodeId);
    }

    @Override
    public boolean isRevoked(final long nodeId)
    {
        return credentials.isRevoked(nodeId);
    }

    @Override
    public byte[] describe(final long id, final long version, final MemberEntry entry)
    {
        // The record contains the expiry time, so every change of that time causes an announcement. The time is
        // negative if the node's CA is no longer trusted, and 0 would mean that the node has no certificate.
        counters.set(CounterDescriptor.CERTIFICATE_EXPIRY, Math.max(1, credentials.expiryMs()));
        return SignedDescription.encode(credentials, id, version, entry);
    }

    @Override
    public void verify(
        final long source,
        final long id,
        final long version,
        final byte[] description,
        final Consumer<Boolean> callback)
    {
        verifier.verify(source, id, version, description, callback);
    }
}
