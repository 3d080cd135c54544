package io.hearsay.internal.core.push;

import java.util.ArrayList;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.log.SendWindow;
import io.hearsay.internal.core.peer.MemberState;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerProgress;
import io.hearsay.internal.core.pull.Advertiser;
import io.hearsay.internal.core.reliability.OutboundStream;
import io.hearsay.internal.core.reliability.OutboundStreams;
import io.hearsay.internal.core.reliability.Quorum;
import io.hearsay.internal.core.reliability.SlowMemberMonitor;
import io.hearsay.internal.core.security.signing.BroadcastSigner;

/**
 * Pushes the new messages of the streams that this node publishes. Each message is pushed once; a member that misses it
 * pulls it.
 * <p>
 * A direct push needs space in the windows of a majority. It waits for another member's full window only until that
 * majority has acknowledged all earlier pushes, or the member is late. It then omits the member, which is
 * <em>behind</em> until it has pulled the omitted messages, and is not waited for in the meantime.
 * {@link RelayControl} decides when broadcasts go through relays instead.
 */
public final class Pusher
{
    private final WorkBudget budget;
    private final CycleClock clock;
    private final Timer timer;
    private final MessageStore store;
    private final OutboundStreams streams;
    private final PushWriter writer;
    private final Advertiser advertiser;
    private final SlowMemberMonitor monitor;
    private final RelayControl relayControl;
    private final BroadcastSigner signer;

    /** The stream after the last one that has sent, so that streams share a window round-robin. */
    private int next;

    public Pusher(
        final Env env,
        final MessageStore store,
        final OutboundStreams streams,
        final PushWriter writer,
        final Advertiser advertiser,
        final SlowMemberMonitor monitor,
        final RelayControl relayControl,
        final BroadcastSigner signer)
    {
        budget = env.budget();
        clock = env.clock();
        timer = env.timer(TimerId.PUSH).handler(this::onCycle);
        this.store = store;
        this.streams = streams;
        this.writer = writer;
        this.advertiser = advertiser;
        this.monitor = monitor;
        this.relayControl = relayControl;
        this.signer = signer;
    }

    private int onCycle()
    {
        relayControl.update();
        final int bursts = signer.onCycle(relayControl.isRelaying());
        int packets = 0;
        final int first = next;
        final long sentBefore = streams.broadcast().origin().sendWindow().sent();
        for (int i = 0; i < streams.size(); i++)
        {
            final OutboundStream stream = streams.get((first + i) % streams.size());
            while (budget.hasRemaining() && stream.origin().sendWindow().unsentLength() > 0 &&
                isSigned(stream.origin(), stream.origin().sendWindow().sent() + 1) &&
                writer.begin() && selectTargets(stream))
            {
                push(stream.origin());
                budget.spend(WorkBudget.copyCost(writer.length()));
                packets++;
                next = (first + i + 1) % streams.size();
            }
            if (stream.origin().sendWindow().unsentLength() > 0)
            {
                timer.retry();
            }
        }
        if (packets > 0)
        {
            streams.onSent(streams.broadcast().origin().sendWindow().sent() > sentBefore);
        }
        if (relayControl.awaitsAcks())
        {
            timer.armDeferrable(0);
        }
        return packets + bursts;
    }

    /** Selects the recipients of the next packet, which may be none. Returns false if the stream has to wait. */
    private boolean selectTargets(final OutboundStream stream)
    {
        if (isRelayed(stream.origin()))
        {
            final boolean canSend = relayControl.canSend();
            timer.arm(canSend ? CycleClock.NEVER : relayControl.pacedUntilNs(CycleClock.NEVER));
            return canSend;
        }

        return stream.origin().isPointToPoint() ?
            stream.members().isEmpty() || selectDestination(stream.members().get(0)) : selectMembers(stream);
    }

    /** Ignores the push window, which a backlog of broadcasts can close although requests are not behind it. */
    private boolean selectDestination(final Peer member)
    {
        final long nowNs = clock.nowNs();
        final MemberState state = MemberState.of(member, nowNs);
        if (state.isReachable() && member.path().canRespond(nowNs) && !member.path().isResponseNext(nowNs))
        {
            writer.addTarget(member);
        }
        else if (state.isAwaited())
        {
            waitFor(member);
            return false;
        }
        member.path().onPushed();
        return true;
    }

    private boolean selectMembers(final OutboundStream stream)
    {
        final long sent = stream.origin().sendWindow().sent();
        final Peer awaited = awaitedMember(stream.members(), sent);
        if (awaited != null)
        {
            waitFor(awaited);
            relayControl.checkBacklog();
            return false;
        }

        for (int i = 0; i < stream.members().size(); i++)
        {
            final Peer member = stream.members().get(i);
            if (MemberState.of(member, clock.nowNs()).isReachable() && member.acceptsBroadcast(clock.nowNs()))
            {
                writer.addTarget(member);
                member.path().onPushed();
                member.broadcastProgress().onAnnounced();
            }
            else
            {
                writer.omit(member);
                member.broadcastProgress().onOmitted(sent + 1);
            }
        }
        return true;
    }

    /** Returns a member for which the next broadcast has to wait, or null if it may be sent. */
    private Peer awaitedMember(final ArrayList<Peer> members, final long sent)
    {
        int voterCount = 0;
        int readyCount = 0;
        int idleCount = 0;
        Peer full = null;
        Peer trailing = null;
        for (int i = 0; i < members.size(); i++)
        {
            final Peer member = members.get(i);
            final PeerProgress progress = member.broadcastProgress();
            if (progress.isInSync() && MemberState.of(member, clock.nowNs()).isAwaited())
            {
                voterCount++;
                if (member.acceptsBroadcast(clock.nowNs()))
                {
                    readyCount++;
                    idleCount += progress.position() >= sent ? 1 : 0;
                }
                else if (progress.isTrailing())
                {
                    trailing = member;
                }
                else
                {
                    full = member;
                }
            }
        }

        final int majority = Math.min(voterCount, Quorum.majorityOf(members.size()));
        if (full != null && idleCount < majority)
        {
            return full;
        }
        return readyCount < majority ? trailing : null;
    }

    private void waitFor(final Peer member)
    {
        timer.arm(member.path().pacedUntilNs(CycleClock.NEVER, clock.nowNs()));
        monitor.onLimited(member, member.path().pushWindow() == 0);
    }

    private boolean isRelayed(final Origin origin)
    {
        return !origin.isPointToPoint() && relayControl.isRelaying();
    }

    private boolean isSigned(final Origin origin, final long sequence)
    {
        return signer.overheadLength() == 0 || !RecordDescriptor.is(
            store.log().buffer(), store.index().get(origin.index(), sequence), RecordDescriptor.UNSIGNED);
    }

    private void push(final Origin origin)
    {
        final SendWindow window = origin.sendWindow();
        long sent = window.sent();
        int added = 1;
        while (added > 0 && sent < origin.window.highest() && isSigned(origin, sent + 1))
        {
            final int record = store.index().get(origin.index(), sent + 1);
            added = writer.add(record, (int)(sent + 1 - RecordDescriptor.first(store.log().buffer(), record)));
            sent += added;
        }
        window.onSent(sent, writer.entriesLength());
        if (isRelayed(origin))
        {
            relayControl.send(sent, writer.length());
            return;
        }

        assert writer.canPushToTargets() : "A push exceeds the limits of its path";
        writer.send(origin);
        if (!writer.hasTargets())
        {
            advertiser.advertise(origin.index());
        }
    }
}
