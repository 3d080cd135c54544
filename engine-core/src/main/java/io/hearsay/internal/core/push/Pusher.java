package io.hearsay.internal.core.push;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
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
import io.hearsay.internal.core.reliability.SlowMemberMonitor;
import io.hearsay.internal.core.security.signing.BroadcastSigner;

/**
 * Pushes the new messages of the streams that this node publishes. Each message is pushed once; a member that misses it
 * pulls it.
 * <p>
 * A direct push goes to all reachable members, so the member with the smallest window sets the pace.
 * {@link RelayControl} decides when broadcasts go through relays instead.
 */
public final class Pusher
{
    private static final int MAX_PACKETS_PER_CYCLE = 32;
    private static final int MAX_UNPUSHED_MESSAGES = 64;

    private final CycleClock clock;
    private final Timer timer;
    private final MessageStore store;
    private final OutboundStreams streams;
    private final PushWriter writer;
    private final Advertiser advertiser;
    private final SlowMemberMonitor monitor;
    private final RelayControl relayControl;
    private final BroadcastSigner signer;
    private final StragglerPacer stragglers;

    /** The stream after the last one that has sent, so that streams take turns in a window that they share. */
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
        clock = env.clock();
        timer = env.timer(TimerId.PUSH).handler(this::onCycle);
        this.store = store;
        this.streams = streams;
        this.writer = writer;
        this.advertiser = advertiser;
        this.monitor = monitor;
        this.relayControl = relayControl;
        this.signer = signer;
        stragglers = relayControl.stragglers();
    }

    private int onCycle()
    {
        relayControl.update();
        final int bursts = signer.onCycle(relayControl.isRelaying());
        int packets = 0;
        final int first = next;
        for (int i = 0; i < streams.size(); i++)
        {
            final OutboundStream stream = streams.get((first + i) % streams.size());
            while (packets < MAX_PACKETS_PER_CYCLE && stream.origin().sendWindow().unsentLength() > 0 &&
                isSigned(stream.origin(), stream.origin().sendWindow().sent() + 1) &&
                writer.begin() && selectTargets(stream))
            {
                push(stream.origin());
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
            streams.onSent();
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
            return canSend && isPacerDue();
        }

        final long sent = stream.origin().sendWindow().sent();
        final boolean isBroadcast = !stream.origin().isPointToPoint();
        if (isBroadcast)
        {
            relayControl.beginPacing();
        }
        for (int i = 0; i < stream.members().size(); i++)
        {
            final Peer member = stream.members().get(i);
            final MemberState state = MemberState.of(member, clock.nowNs());
            stream.progressOf(member).onPush(state == MemberState.CATCHING_UP, sent);
            if (state.isReachable() && member.path().canPush(clock.nowNs()) &&
                !member.path().isResponseNext(clock.nowNs()))
            {
                writer.addTarget(member);
            }
            else if (state.isAwaited() && (state != MemberState.CATCHING_UP || !mayLeaveToPull(stream, member)))
            {
                timer.arm(member.path().pacedUntilNs(CycleClock.NEVER, clock.nowNs()));
                monitor.onLimited(member, member.path().pushWindow() == 0);
                if (isBroadcast)
                {
                    relayControl.checkBacklog();
                    holdResponses(stream, member);
                }
                return false;
            }
            else if (isBroadcast)
            {
                stragglers.onSkipped(member, state, clock.nowNs());
            }
        }
        if (isBroadcast && !isPacerDue())
        {
            return false;
        }
        for (int i = 0; i < stream.members().size(); i++)
        {
            stream.members().get(i).path().onPushed(isBroadcast);
        }
        return true;
    }

    /** All streams share a member's push window, so a backlog of broadcasts must not stop its requests. */
    private static boolean mayLeaveToPull(final OutboundStream stream, final Peer member)
    {
        final long sent = stream.origin().sendWindow().sent();
        final PeerProgress progress = stream.progressOf(member);
        return progress.isGaining(sent) ||
            stream.origin().isPointToPoint() && sent - progress.position() < MAX_UNPUSHED_MESSAGES;
    }

    private boolean isPacerDue()
    {
        final boolean isDue = stragglers.dueNs() <= clock.nowNs();
        if (!isDue)
        {
            timer.arm(stragglers.dueNs());
            monitor.onLimited(stragglers.slowest(), false);
        }
        return isDue;
    }

    /** Pushes precede responses in each cycle, so they have to compete only if several members are pulling. */
    private void holdResponses(final OutboundStream stream, final Peer blocking)
    {
        if (blocking.responseSlot() == Peer.NONE || blocking.path().pushWindow() == 0)
        {
            return;
        }

        for (int i = 0; i < stream.members().size(); i++)
        {
            final Peer other = stream.members().get(i);
            if (other != blocking && other.responseSlot() != Peer.NONE)
            {
                blocking.path().onPushWaiting(clock.nowNs());
                other.path().onPushWaiting(clock.nowNs());
            }
        }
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
        if (!origin.isPointToPoint())
        {
            stragglers.onSent(writer.length(), clock.nowNs());
        }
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
