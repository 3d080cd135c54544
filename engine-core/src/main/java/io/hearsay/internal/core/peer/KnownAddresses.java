package io.hearsay.internal.core.peer;

import java.util.Arrays;
import java.util.BitSet;
import java.util.random.RandomGenerator;

import org.agrona.collections.Int2ObjectHashMap;

/**
 * Maps each network address to its state and to the peer at that address, if any. The data is stored in arrays, indexed
 * by the integer handle that the transport assigns to the address.
 * <p>
 * The arrays are kept small because peer discovery may return many addresses that never respond. An address without a
 * peer uses about six bytes.
 * <p>
 * A separate array lists all peers, with the live peers first. A partial shuffle of this array selects random peers
 * without bias or allocation.
 */
final class KnownAddresses
{
    private static final int MIN_LENGTH = 16;
    private static final int GROWTH_SHIFT = 3;

    /** The addresses that discovery currently lists. */
    final BitSet discovered = new BitSet();

    /** The discovered addresses that come from this node's configuration, rather than from member records. */
    final BitSet configured = new BitSet();

    /** The discovered addresses that are probed although no node is expected at them. */
    final BitSet remembered = new BitSet();

    /** The number of unacknowledged probes sent to each address. Used only for addresses at which no peer is known. */
    private byte[] unackedProbes = new byte[MIN_LENGTH];

    /**
     * Maps the secondary addresses of multi-homed peers to those peers. A secondary address is still probed, in case a
     * different node takes it over. The probes also undo a false mapping, which an attacker can create by forwarding a
     * probe for one node to another node.
     */
    final Int2ObjectHashMap<Peer> aliases = new Int2ObjectHashMap<>();

    final SeedFlows flows = new SeedFlows();
    private final BitSet candidates = new BitSet();
    private Peer[] peerByAddress = new Peer[MIN_LENGTH];
    private Peer[] peers = new Peer[4];
    private int peerCount;
    private int candidateCount;
    private int candidatePeerCount;

    /** Returns the exclusive upper bound of the address handles in use. */
    int limit()
    {
        return peerByAddress.length;
    }

    void ensureLimit(final int limit)
    {
        if (limit > peerByAddress.length)
        {
            final int length = Math.max(limit, peerByAddress.length + (peerByAddress.length >> GROWTH_SHIFT));
            unackedProbes = Arrays.copyOf(unackedProbes, length);
            peerByAddress = Arrays.copyOf(peerByAddress, length);
        }
    }

    int unackedProbes(final int address)
    {
        return unackedProbes[address];
    }

    void unackedProbes(final int address, final int count)
    {
        unackedProbes[address] = (byte)count;
    }

    boolean isDiscovered(final int address)
    {
        return address >= 0 && discovered.get(address);
    }

    /** Returns the peer at an address, or null if there is none. */
    Peer peer(final int address)
    {
        return address >= 0 && address < peerByAddress.length ? peerByAddress[address] : null;
    }

    int peerCount()
    {
        return peerCount;
    }

    /**
     * Returns the peer at an index of the peer array, in which live peers come first. Indexes are not stable, because
     * {@link #select} shuffles the array.
     */
    Peer peerAtIndex(final int index)
    {
        return peers[index];
    }

    /** Adds a peer. No other peer may be registered at its address. */
    void add(final Peer peer)
    {
        if (peerCount == peers.length)
        {
            peers = Arrays.copyOf(peers, peerCount * 2);
        }
        aliases.remove(peer.address());
        peer.index(peerCount);
        peers[peerCount++] = peer;
        peerByAddress[peer.address()] = peer;
        if (candidates.get(peer.address()))
        {
            swap(peer.index(), candidatePeerCount++);
        }
    }

    /**
     * Removes a peer. The estimated cluster size does not change, because it counts addresses rather than peers. To
     * stop counting the peer's address, call {@link #removeCandidate}.
     */
    void remove(final Peer peer)
    {
        if (peer.index() < candidatePeerCount)
        {
            swap(peer.index(), --candidatePeerCount);
        }
        swap(peer.index(), --peerCount);
        peers[peerCount] = null;
        peerByAddress[peer.address()] = null;
    }

    int candidateCount()
    {
        return candidateCount;
    }

    /** Returns the number of known peers that are included in this node's estimate of the cluster size. */
    int candidatePeerCount()
    {
        return candidatePeerCount;
    }

    boolean isCandidate(final int address)
    {
        return address >= 0 && candidates.get(address);
    }

    void addCandidate(final int address)
    {
        if (!candidates.get(address))
        {
            candidates.set(address);
            candidateCount++;
            if (peerByAddress[address] != null)
            {
                swap(peerByAddress[address].index(), candidatePeerCount++);
            }
        }
    }

    void removeCandidate(final int address)
    {
        if (candidates.get(address))
        {
            candidates.clear(address);
            candidateCount--;
            if (peerByAddress[address] != null)
            {
                swap(peerByAddress[address].index(), --candidatePeerCount);
            }
        }
    }

    /**
     * Selects up to <code>count</code> addresses of live peers uniformly at random, and returns how many it selected.
     */
    int select(
        final RandomGenerator random, final int[] selected, final int count, final int excluded, final int excluded2)
    {
        int result = 0;
        for (int i = 0; i < candidatePeerCount && result < count; i++)
        {
            swap(i, i + random.nextInt(candidatePeerCount - i));
            final int address = peers[i].address();
            if (address != excluded && address != excluded2)
            {
                selected[result++] = address;
            }
        }

        return result;
    }

    private void swap(final int index, final int otherIndex)
    {
        final Peer peer = peers[index];
        final Peer other = peers[otherIndex];
        peers[index] = other;
        other.index(index);
        peers[otherIndex] = peer;
        peer.index(otherIndex);
    }
}
