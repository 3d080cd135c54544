package io.hearsay.internal.core.pull;

import java.util.Arrays;
import java.util.function.Supplier;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.node.OriginHandler;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.reliability.AckSender;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.MessageJournal;
import org.agrona.collections.IntArrayQueue;

/**
 * Runs a {@link StreamRepair} for each stream that has missing messages.
 */
public final class PullRequester implements OriginHandler
{
    private final WorkBudget budget;
    private final CycleClock clock;
    private final Timer timer;
    private final OriginTable origins;
    private final PeerTable peers;
    private final Advertiser advertiser;
    private final Supplier<StreamRepair> factory;

    /** The indexes of the streams that are being repaired. Such streams are never evicted. */
    private final IntArrayQueue active = new IntArrayQueue(Origin.NONE);

    /** The repair state by origin index. */
    private StreamRepair[] repairs = new StreamRepair[0];

    public PullRequester(
        final Env env,
        final Topology topology,
        final MessageStore store,
        final PeerTable peers,
        final PacketSender sender,
        final AckSender ackSender,
        final Advertiser advertiser,
        final GapWarnings gapWarnings)
    {
        budget = env.budget();
        clock = env.clock();
        timer = env.timer(TimerId.REPAIR).handler(this::onCycle);
        origins = store.origins();
        this.peers = peers;
        this.advertiser = advertiser;
        final RequestWriter writer = new RequestWriter(env, peers, sender);
        factory = () -> new StreamRepair(env, topology, store, peers, writer, ackSender, gapWarnings);
    }

    /** Resumes at most {@code limit} of the repairs that an earlier process has left unfinished. */
    public void restore(final MessageJournal journal, final int limit)
    {
        for (final MessageJournal.StoredOffer offer : journal.storedOffers())
        {
            final Origin origin = origins.find(offer.origin());
            if (origin != null && origin.window.isPlausible(offer.upTo()) && active.size() < limit &&
                offer.upTo() > Math.max(origin.window.contiguous(), origin.sync.reportedUpTo()))
            {
                repairAt(origin.index()).restore(offer);
                activateIfNeeded(origin);
            }
            else
            {
                journal.removeOffer(offer.origin());
            }
        }
    }

    @Override
    public void onReset(final int originIndex)
    {
        repairAt(originIndex).reset();
    }

    /**
     * No peer repairs the streams that were addressed to the former ID, so their holes become gaps now. Otherwise, the
     * messages that follow those holes would be delivered after later messages to the new ID.
     */
    @Override
    public void onRenewal()
    {
        for (int i = 0; i < origins.indexLimit(); i++)
        {
            final Origin origin = origins.at(i);
            if (origin != null && origin.isPointToPoint() && origin.window.hasHoles())
            {
                repairAt(i).abandon(origin);
            }
        }
    }

    /** Handles a batch of messages, whether or not the log could store it. */
    public void onBatch(final Origin origin, final boolean isPushedByPublisher)
    {
        if (isPushedByPublisher)
        {
            repairAt(origin.index()).onPush();
        }
        activateIfNeeded(origin);
    }

    /** Handles a batch of a routed push. It is a duplicate if it contains no new message. */
    public void onRouted(final Origin origin, final boolean isDuplicate)
    {
        repairAt(origin.index()).onRouted(isDuplicate);
        activateIfNeeded(origin);
    }

    /** Handles a batch of new messages from a pull response. The peer is null if the sender is unknown. */
    public void onResponse(final Origin origin, final Peer peer, final long last, final int count, final int length)
    {
        repairAt(origin.index()).onResponse(origin, peer, last, count, length);
        final Peer publisher = peers.find(origin.publisher());
        if (publisher == null || !peers.isLive(publisher))
        {
            advertiser.advertise(origin.index());
        }
        activateIfNeeded(origin);
    }

    /** Handles a peer's status of a stream that has a start position. */
    public void onStatus(final Origin origin, final Peer peer, final long first, final long highest)
    {
        // Only the publisher is trusted to prove that messages exist.
        if (peer.id() == origin.publisher())
        {
            origin.onPublisherStatus(highest, clock.nowNs());
        }
        repairAt(origin.index()).onStatus(origin, peer, first, highest);
        activateIfNeeded(origin);
    }

    /** Returns the highest sequence number of a stream that this node is trying to obtain. */
    public long wanted(final Origin origin)
    {
        return repairAt(origin.index()).wanted(origin);
    }

    /** Returns true if a peer is the one that has advertised the messages that this node is missing from a stream. */
    public boolean isSuppliedBy(final Origin origin, final Peer peer)
    {
        return origin.sync.isRepairing() && repairAt(origin.index()).isSuppliedBy(origin, peer);
    }

    /** Returns true if the next repair cannot end before a member returns. */
    public boolean awaitsMember()
    {
        final Origin origin = active.isEmpty() ? null : origins.at(active.peekInt());
        return origin != null && (repairs[origin.index()].awaitsMember(origin) || isOverdue(origin));
    }

    /** Returns true if a repair has exceeded the gap timeout, but still waits for a member that has the messages. */
    public boolean isOverdue(final Origin origin)
    {
        return repairAt(origin.index()).isOverdue();
    }

    private void activateIfNeeded(final Origin origin)
    {
        final StreamRepair repair = repairAt(origin.index());
        if (repair.wanted(origin) > origin.window.contiguous() && !origin.sync.isRepairing())
        {
            origin.sync.isRepairing(true);
            repair.begin();
            active.addInt(origin.index());
            timer.wake();
        }
    }

    public int onCycle()
    {
        int work = 0;
        for (int i = active.size(); i > 0 && budget.hasRemaining(); i--)
        {
            budget.spend(WorkBudget.DATAGRAM);
            final int index = active.pollInt();
            final Origin origin = origins.at(index);
            if (repairs[index].wanted(origin) <= origin.window.contiguous())
            {
                origin.sync.isRepairing(false);
                repairs[index].end();
            }
            else
            {
                active.addInt(index); // Requeue the stream first, so that an exception cannot end its repair.
                work += repairs[index].onCycle(origin);
                timer.arm(repairs[index].nextRipeNs(origin));
            }
        }
        if (!active.isEmpty())
        {
            timer.retry();
        }
        return work;
    }

    private StreamRepair repairAt(final int index)
    {
        if (index >= repairs.length)
        {
            repairs = Arrays.copyOf(repairs, Math.max(index + 1, 2 * repairs.length));
        }
        if (repairs[index] == null)
        {
            repairs[index] = factory.get();
        }
        return repairs[index];
    }
}
