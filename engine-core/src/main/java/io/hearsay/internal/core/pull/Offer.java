package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.spi.MessageJournal.StoredOffer;

import static io.hearsay.internal.core.options.ProtocolParameters.GAP_TIMEOUT_NS;
import static io.hearsay.internal.core.spi.PacketTransport.NULL_ADDRESS;

/**
 * The latest status that has included the first missing message of a journaled stream. Unlike {@link Availability},
 * which finds a live source, an offer outlasts its peer and this node's process. It stands until another node, usually
 * the peer's next process, has the peer's address.
 */
final class Offer
{
    /** How long offered messages must be missing before the offer is stored. An ordinary repair stores nothing. */
    private static final long STORE_INTERVAL_NS = 1_000 * CycleClock.MS_NS;

    private final PeerTable peers;
    private final MessageJournal journal;
    private long peerId;

    /** The peer's address. It is pinned, because the handle of an evicted peer is reused for other addresses. */
    private int address = NULL_ADDRESS;

    /** The highest offered sequence number, or 0 if there is no offer. */
    private long upTo;

    /** The offer is stored if a message up to {@code dueUpTo} is still missing at {@code dueNs}. */
    private long dueUpTo;
    private long dueNs;

    /** The journal's copy, or null. */
    private StoredOffer stored;

    Offer(final PeerTable peers, final MessageJournal journal)
    {
        this.peers = peers;
        this.journal = journal;
    }

    /** Adopts the offer that an earlier process has stored. */
    void restore(final StoredOffer offer)
    {
        stored = offer;
        set(offer.peerId(), peers.resolve(offer.address()), offer.upTo());
    }

    /** Applies a status, which makes or withdraws an offer. The parameter {@code next} is the first missing number. */
    void onStatus(final Peer peer, final long first, final long highest, final long next)
    {
        if (first <= next && next <= highest)
        {
            set(peer.id(), peer.address(), highest);
        }
        else if (peer.id() == peerId)
        {
            set(0, NULL_ADDRESS, 0);
        }
    }

    /**
     * Returns true if the first missing message is worth waiting for. The range of a peer other than the publisher can
     * span that peer's own holes, so its offer counts only while it cannot be asked.
     */
    boolean stands(final long publisherId, final long next, final long nowNs)
    {
        if (next > upTo)
        {
            return false;
        }
        final Peer occupant = peers.ownerOf(address);
        if (occupant != null && occupant.id() != peerId)
        {
            set(0, NULL_ADDRESS, 0); // The offer must not return if the successor moves to another address.
            return false;
        }
        return occupant == null || peerId == publisherId ||
            !peers.isLive(occupant) || nowNs - occupant.lastSeenNs() >= GAP_TIMEOUT_NS / 2;
    }

    long peerId()
    {
        return peerId;
    }

    /** Keeps the journal's copy current while the stream is behind. */
    void storeIfDue(final long originId, final long next, final long nowNs)
    {
        if (next > upTo || nowNs < dueNs)
        {
            return;
        }
        final boolean isNewOffer = stored == null || stored.peerId() != peerId || stored.upTo() != upTo;
        if (next <= dueUpTo && isNewOffer)
        {
            stored = new StoredOffer(originId, upTo, peerId, peers.describe(address));
            journal.storeOffer(stored);
        }
        dueUpTo = upTo;
        dueNs = nowNs + STORE_INTERVAL_NS;
    }

    /** Discards the offer, and the journal's copy. */
    void clear()
    {
        set(0, NULL_ADDRESS, 0);
        dueUpTo = 0;
        dueNs = 0;
        if (stored != null)
        {
            journal.removeOffer(stored.origin());
            stored = null;
        }
    }

    private void set(final long newPeerId, final int newAddress, final long newUpTo)
    {
        if (newAddress != NULL_ADDRESS)
        {
            peers.pin(newAddress);
        }
        if (address != NULL_ADDRESS)
        {
            peers.unpin(address);
        }
        peerId = newPeerId;
        address = newAddress;
        upTo = newUpTo;
    }
}
