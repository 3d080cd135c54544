package io.hearsay.internal.core.probe;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Sends the failure detector's liveness probes, and the probes that verify which node owns an address.
 */
public final class Prober
{
    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final PacketSender sender;
    private final SecurityPolicy security;

    public Prober(final Env env, final PeerTable peers, final PacketSender sender, final SecurityPolicy security)
    {
        clock = env.clock();
        timer = env.timer(TimerId.FAILURE_DETECTION).handler(this::onCycle);
        this.peers = peers;
        this.sender = sender;
        this.security = security;
        peers.probeListener(timer::wake);
    }

    private int onCycle()
    {
        final long intervalNs = peers.onAwake(clock.awakeSinceNs());
        timer.armDeferrable(intervalNs);

        int probes = 0;
        while (sender.isReady(clock.nowNs()))
        {
            final int address = peers.nextProbe(clock.nowNs());
            if (address == PacketTransport.NULL_ADDRESS)
            {
                timer.arm(peers.probeDeadlineNs(clock.nowNs()));
                break;
            }
            probeOrConnect(address);
            probes++;
        }

        return probes;
    }

    /** Probes an address ahead of schedule. Returns false, and retries the running timer, if the socket is full. */
    public boolean tryProbe(final int address)
    {
        final boolean isReady = sender.isReady(clock.nowNs());
        if (isReady)
        {
            probeOrConnect(address);
        }
        return isReady;
    }

    /** Returns true if the first contact with a node takes a handshake. */
    public boolean needsHandshake()
    {
        return security.usesSessions();
    }

    /** Contacts whichever node an address leads to. */
    public void contact(final int address)
    {
        if (needsHandshake())
        {
            security.connect(address);
        }
        else
        {
            probe(address, null, 0);
        }
    }

    /** A node that does not respond may have restarted, in which case only a handshake can reach it. */
    private void probeOrConnect(final int address)
    {
        final Peer peer = peers.ownerOf(address);
        final boolean canSend = security.canSendTo(peer);
        if (canSend)
        {
            probe(address, null, peer == null ? 0 : peer.id());
        }
        if (!canSend || peer == null || !peers.isLive(peer) || peer.unackedProbes() > 2)
        {
            security.connect(address);
        }
    }

    /**
     * Sends a probe to an address. Does nothing if an earlier packet is still waiting for space in the socket buffer.
     *
     * @param toVerify the peer whose address is being verified, or null for a scheduled probe.
     * @param id the ID of the node expected at the address, or 0 to expect the peer that is already known at that
     *     address.
     */
    public void probe(final int address, final Peer toVerify, final long id)
    {
        if (sender.isReady(clock.nowNs()))
        {
            final long packetNumber = send(address, id, 0);
            peers.onProbeSent(address, toVerify, packetNumber, clock.nowNs());
        }
    }

    /**
     * Sends a probe and returns its packet number, so that the caller can match the ACK. {@link PacketSender#isReady}
     * must have returned true.
     */
    long send(final int address, final long id, final int paddingLength)
    {
        final long packetNumber = sender.sealProbe(id, paddingLength, clock.nowUs());
        sender.sendTo(address, clock.nowNs());
        return packetNumber;
    }
}
