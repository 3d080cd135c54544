package io.hearsay.internal.core.security.admission;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.security.handshake.CredentialExchange;
import io.hearsay.internal.core.security.handshake.KeyExchange;
import io.hearsay.internal.core.spi.Credentials;

/** Applies changes of certificates and CRLs to the peers, the member list and the sessions. */
public final class AdmissionEnforcer implements Credentials.Listener
{
    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final Credentials credentials;
    private final KeyExchange keyExchange;
    private final CredentialExchange credentialExchange;
    private final Members members;

    public AdmissionEnforcer(
        final Env env,
        final PeerTable peers,
        final Credentials credentials,
        final KeyExchange keyExchange,
        final CredentialExchange credentialExchange,
        final Members members)
    {
        clock = env.clock();
        timer = env.timer(TimerId.ADMISSION);
        this.peers = peers;
        this.credentials = credentials;
        this.keyExchange = keyExchange;
        this.credentialExchange = credentialExchange;
        this.members = members;
    }

    void start()
    {
        timer.handler(this::onCycle).poller(this::pollResults);
    }

    private void pollResults()
    {
        if (credentials.hasResults())
        {
            timer.wake();
        }
        else if (credentials.pendingCount() > 0)
        {
            timer.retry();
        }
    }

    private int onCycle()
    {
        timer.armDeferrable(CycleClock.MS_NS); // Certificates expire without notice.
        return credentials.poll(this, clock.nowMs());
    }

    @Override
    public void onAdmissionChanged()
    {
        peers.removeIf(id -> !credentials.isAdmitted(id));
        members.addresses().onChange();
        members.checkAll();
    }

    @Override
    public void onCrlChanged(final boolean isFromFile)
    {
        credentialExchange.onCrlChanged(isFromFile);
        members.announceAgain();
    }

    @Override
    public void onCertificateChanged()
    {
        keyExchange.reconnectAll();
        members.announceAgain();
    }

    @Override
    public void onRekeyDue(final long peerId)
    {
        final Peer peer = peers.find(peerId);
        if (peer != null)
        {
            keyExchange.connect(peer.address());
        }
    }
}
