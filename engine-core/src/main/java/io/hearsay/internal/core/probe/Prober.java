package io.hearsay.internal.core.probe;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.handshake.KeyExchange;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.spi.PacketTransport;

/** Sends probes: scheduled ones, and those that verify which node is behind an address. */
public final class Prober
{
    private final NodeState node;
    /** Null if the cluster's key serves all nodes. */
    private final KeyExchange keyExchange;

    public Prober(final NodeState node, final KeyExchange keyExchange)
    {
        this.node = node;
        this.keyExchange = keyExchange;
    }

    public int onCycle()
    {
        int probes = keyExchange == null ? 0 : probeMet();
        while (node.sender.isReady(node.nowNs))
        {
            final int address = node.peers.nextProbe(node.nowNs);
            if (address == PacketTransport.NULL_ADDRESS)
            {
                break;
            }
            if (keyExchange == null || isLive(address))
            {
                probe(address, null, 0);
            }
            else
            {
                keyExchange.offer(address);
                if (keyExchange.mayRespondFromElsewhere(address))
                {
                    probe(address, null, 0); // unlike the response to an offer, an ACK identifies the probed address
                }
            }
            probes++;
        }

        return probes;
    }

    private int probeMet()
    {
        int probes = 0;
        for (int address = keyExchange.pollMet();
            address != PacketTransport.NULL_ADDRESS;
            address = keyExchange.pollMet())
        {
            probe(address, null, 0);
            probes++;
        }

        return probes;
    }

    private boolean isLive(final int address)
    {
        final Peer peer = node.peers.at(address);
        return peer != null && node.peers.isLive(peer);
    }

    /**
     * Probe an address, if the sender is ready.
     *
     * @param toVerify the peer whose address is verified, or null for a scheduled probe.
     * @param id       of the node that may be there, or 0 for the peer at the address.
     */
    public void probe(final int address, final Peer toVerify, final long id)
    {
        if (node.sender.isReady(node.nowNs))
        {
            final long packetNumber = send(address, id, 0);
            node.peers.onProbeSent(address, toVerify, packetNumber, node.nowNs);
        }
    }

    /** Send a probe that the caller keeps track of, and return its packet number. The sender must be ready. */
    long send(final int address, final long id, final int paddingLength)
    {
        final long packetNumber = node.sender.sealProbe(id, paddingLength, node.nowUs);
        node.sender.sendTo(address, node.nowNs);
        node.counters.increment(CounterDescriptor.PROBES_SENT);
        return packetNumber;
    }
}
