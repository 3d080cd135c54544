package io.hearsay.internal.core.peer;

import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.core.wire.RouteFlyweight;

/**
 * The live peers in the order of their {@linkplain RouteFlyweight#position positions}. The order determines which peers
 * the failure detector monitors and, within a zone, the arcs of relayed messages.
 */
public final class MemberRing
{
    /** The number of peers that a node monitors, half on each side of its position. */
    public static final int NEIGHBOR_COUNT = 16;

    private final ArrayList<Peer> peers = new ArrayList<>();
    private long localPosition;
    private boolean hasNewNeighbors;
    private String localZone = "";

    /** The following lists are derived from {@link #peers} when they are first needed after a change. */
    private final ArrayList<Peer> local = new ArrayList<>();
    private final ArrayList<Peer> unassigned = new ArrayList<>();
    private final ArrayList<ArrayList<Peer>> remote = new ArrayList<>();
    private boolean isGrouped = true;

    /** Returns the index of the first peer in a sorted list whose position is at least the given position. */
    public static int indexOf(final ArrayList<Peer> sorted, final long position)
    {
        int low = 0;
        int high = sorted.size();
        while (low < high)
        {
            final int middle = low + high >>> 1;
            if (sorted.get(middle).position() < position)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    void add(final Peer peer)
    {
        peers.add(indexOf(peers, peer.position()), peer);
        isGrouped = false;
    }

    void remove(final Peer peer)
    {
        peers.remove(peer);
        hasNewNeighbors = true;
        isGrouped = false;
    }

    void localId(final long id)
    {
        localPosition = RouteFlyweight.position(id);
        hasNewNeighbors = true;
    }

    public long localPosition()
    {
        return localPosition;
    }

    /** Returns all live peers. Callers must not modify any list that this class returns. */
    public ArrayList<Peer> all()
    {
        return peers;
    }

    public int neighborCount()
    {
        return Math.min(NEIGHBOR_COUNT, peers.size());
    }

    /** Returns true once after each change that can make a known peer a neighbor. */
    boolean pollNeighborChange()
    {
        final boolean isChanged = hasNewNeighbors;
        hasNewNeighbors = false;

        return isChanged;
    }

    public Peer neighbor(final int index)
    {
        return peers.get(Math.floorMod(indexOf(peers, localPosition) - NEIGHBOR_COUNT / 2 + index, peers.size()));
    }

    public boolean isNeighbor(final Peer peer)
    {
        for (int i = 0; i < neighborCount(); i++)
        {
            if (neighbor(i) == peer)
            {
                return true;
            }
        }

        return false;
    }

    /** Sets the zone of this node. Nodes without a configured zone share the zone with the empty name. */
    public void localZone(final String zone)
    {
        isGrouped &= zone.equals(localZone);
        localZone = zone;
    }

    /** Sets the zone that a peer's member record states. */
    public void assignZone(final Peer peer, final String zone)
    {
        if (!zone.equals(peer.zone()))
        {
            peer.zone(zone);
            isGrouped = false;
        }
    }

    /**
     * Returns true if a peer is in this node's zone. Until its zone is known, only a node without a zone assumes so.
     */
    public boolean isLocal(final Peer peer)
    {
        return localZone.equals(peer.zone() == null ? "" : peer.zone());
    }

    /** Returns the live peers in this node's zone. */
    public ArrayList<Peer> local()
    {
        group();

        return local;
    }

    /** Returns the live peers of each other zone. */
    public ArrayList<ArrayList<Peer>> remote()
    {
        group();

        return remote;
    }

    /** Returns the live peers that are neither local nor in a known zone. */
    public ArrayList<Peer> unassigned()
    {
        group();

        return unassigned;
    }

    private void group()
    {
        if (isGrouped)
        {
            return;
        }

        isGrouped = true;
        local.clear();
        unassigned.clear();
        final Map<String, ArrayList<Peer>> byZone = new TreeMap<>();
        for (final Peer peer : peers)
        {
            if (isLocal(peer) || peer.zone() == null)
            {
                (isLocal(peer) ? local : unassigned).add(peer);
            }
            else
            {
                byZone.computeIfAbsent(peer.zone(), (zone) -> new ArrayList<>()).add(peer);
            }
        }
        remote.clear();
        remote.addAll(byZone.values());
    }
}
