package io.hearsay.internal.core.membership;

import java.util.Arrays;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.handshake.KeyExchange;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.replication.InternalPublisher;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableReplica;
import io.hearsay.internal.core.table.TrustEntry;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;

/**
 * Distributes the trust list (the list of nodes admitted to the cluster) through the replicated table, and applies
 * newer versions immediately. This node then drops the peers that are no longer listed, and replaces its encryption key
 * so that those peers cannot decrypt its future traffic. An older list is never applied, even if a member writes it to
 * the table.
 */
public final class TrustListDistributor
{
    /**
     * Maximum random delay before this node overwrites an outdated trust list in the replicated table. With random
     * delays, one node usually publishes the current list first, and the other nodes no longer need to.
     */
    private static final long MAX_DELAY_NS = 1_000_000_000L;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Topology topology;
    private final PeerTable peers;
    private final TableReplica table;
    private final SenderKeys keys;
    private final RandomGenerator random;
    private final ErrorHandler errorHandler;
    private final KeyExchange keyExchange;
    private final Members members;
    private final InternalPublisher internalPublisher;

    /** The list of trusted members that is currently stored in the replicated table, or null if there is none. */
    private byte[] inTable;
    private boolean isTableComplete;
    private boolean isDue;
    private long dueNs;

    public TrustListDistributor(
        final CycleClock clock,
        final LocalNode localNode,
        final Topology topology,
        final PeerTable peers,
        final TableReplica table,
        final SenderKeys keys,
        final RandomGenerator random,
        final ErrorHandler errorHandler,
        final KeyExchange keyExchange,
        final Members members,
        final InternalPublisher internalPublisher)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.topology = topology;
        this.peers = peers;
        this.table = table;
        this.keys = keys;
        this.random = random;
        this.errorHandler = errorHandler;
        this.keyExchange = keyExchange;
        this.members = members;
        this.internalPublisher = internalPublisher;
        table.onTrustList(this::onEntry);
    }

    public void onCycle()
    {
        final int result = keys.pollList();
        if (result == SenderKeys.LIST_ADOPTED)
        {
            onAdopted();
            putAfter(0);
        }
        else if (result == SenderKeys.LIST_REJECTED || !isTableComplete && table.isComplete())
        {
            isTableComplete |= table.isComplete();
            putAfter(random.nextLong(MAX_DELAY_NS));
        }
        if (isDue && clock.nowNs() - dueNs >= 0)
        {
            isDue = !Arrays.equals(inTable, keys.list()) && !put();
        }
    }

    /** Returns the time at which the list is due to be published. */
    public long deadlineNs()
    {
        return isDue ? Math.max(dueNs, clock.retryNs()) : CycleClock.NEVER;
    }

    private void putAfter(final long delayNs)
    {
        isDue = true;
        dueNs = clock.nowNs() + delayNs;
    }

    private boolean put()
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = TrustEntry.put(buffer, 0, keys.list());
        return internalPublisher.publish(BatchFlyweight.TABLE_TOPIC, buffer, length);
    }

    private void onAdopted()
    {
        // Remove the peers that are no longer on the trust list. An untrusted peer could also have forged leave
        // notifications for other peers. Therefore also remove every peer that is recorded as having left, which lets
        // that peer reconnect if it is actually still running.
        peers.removeIf(id -> keys.isAdmitted(id) ? topology.isAbsent(id) : keyExchange.onRemoved(id));
        members.addresses().onChange();
        members.checkAll();
        keyExchange.rotateKey();
        if (!keys.isAdmitted(localNode.id()))
        {
            errorHandler.onError(new IllegalStateException(
                "This node was removed from the trust list, so other nodes reject its packets. Stop the node, or " +
                "create a new identity and add it with 'hearsay trust add'."));
        }
    }

    private void onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final int valueOffset = EntryFlyweight.valueOffset(buffer, offset);
        inTable = new byte[length - valueOffset];
        buffer.getBytes(offset + valueOffset, inTable);
        keys.onList(inTable);
    }
}
