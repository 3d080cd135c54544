package io.hearsay.internal.core.peer;

import java.util.Arrays;
import java.util.BitSet;
import java.util.random.RandomGenerator;

import org.agrona.collections.Int2ObjectHashMap;

/**
 * Addresses by their transport handle, and the peers behind some of them. A list from discovery may be long while most
 * of its addresses never answer, so an address without a peer takes about six bytes, and arrays grow by an eighth.
 * <p>
 * Peers are also kept in one dense array with the candidates among them first, so that random selection is a few swaps:
 * no allocation and no bias.
 */
final class KnownAddresses
{
    private static final int MIN_LENGTH = 16;
    private static final int GROWTH_SHIFT = 3;
    private static final int BYTES_PER_HANDLE = Integer.BYTES + Byte.BYTES;

    /** Addresses that discovery names. */
    final BitSet discovered = new BitSet();

    /** Probes that an address without a peer left unanswered. */
    private byte[] unansweredProbes = new byte[MIN_LENGTH];

    /** Discovered addresses that lead to a peer at another address. They are still probed, in case that changes. */
    final Int2ObjectHashMap<Peer> aliases = new Int2ObjectHashMap<>();

    private final BitSet candidates = new BitSet();
    private Peer[] peerByAddress = new Peer[MIN_LENGTH];
    private Peer[] peers = new Peer[4];
    private int peerCount;
    private int candidateCount;
    private int candidatePeerCount;

    /** Exclusive limit of the handles in use. */
    int limit()
    {
        return peerByAddress.length;
    }

    /** Bytes that grow with the number of addresses. */
    long sizeInBytes()
    {
        return (long)BYTES_PER_HANDLE * peerByAddress.length + (discovered.size() + candidates.size()) / Byte.SIZE;
    }

    void ensureLimit(final int limit)
    {
        if (limit > peerByAddress.length)
        {
            final int length = Math.max(limit, peerByAddress.length + (peerByAddress.length >> GROWTH_SHIFT));
            unansweredProbes = Arrays.copyOf(unansweredProbes, length);
            peerByAddress = Arrays.copyOf(peerByAddress, length);
        }
    }

    int unansweredProbes(final int address)
    {
        return unansweredProbes[address];
    }

    void unansweredProbes(final int address, final int count)
    {
        unansweredProbes[address] = (byte)count;
    }

    boolean isDiscovered(final int address)
    {
        return address >= 0 && discovered.get(address);
    }

    /** The peer behind an address, or null. */
    Peer peer(final int address)
    {
        return address >= 0 && address < peerByAddress.length ? peerByAddress[address] : null;
    }

    int peerCount()
    {
        return peerCount;
    }

    /** Peer at an index of the dense array, candidates first. Indexes change with every selection. */
    Peer peerAtIndex(final int index)
    {
        return peers[index];
    }

    /** Add a peer at its address, which must have none. */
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

    /** Remove a peer. Its address stays a candidate if it is one. */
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

    /** Number of candidates with a peer. */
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

    /** Choose addresses at random, without bias, from the candidates with a peer. */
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
