package io.hearsay.internal.node.topic;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.engine.History;
import io.hearsay.internal.client.JournalMark;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.journal.TopicPosition;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.node.callback.GapListeners;
import io.hearsay.internal.node.callback.MemberListeners;
import io.hearsay.internal.node.callback.MessageGap;
import org.agrona.ErrorHandler;

/**
 * Connects a node's subscriptions to its journal. The subscriptions that exist at the start are <em>durable</em>: their
 * positions are stored, and the next process resumes there. Any subscription can replay from a time instead.
 * <p>
 * Any thread may add subscriptions. After the start, only the {@code Conductor} thread may call the other methods,
 * except where noted.
 */
public final class DurableTopics
{
    private static final long STORE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Host host;
    private final NodeClient client;
    private final MemberListeners members;
    private final GapListeners gaps;
    private final ErrorHandler errors;
    private final List<Durable> durables = new ArrayList<>();
    private final Queue<Replay> openEnded = new ConcurrentLinkedQueue<>();
    private final Queue<MessageGap> replayGaps = new ConcurrentLinkedQueue<>();

    /** The topics whose durable listener has been replaced by one whose messages the next process repeats. */
    private final Set<String> resubscribed = ConcurrentHashMap.newKeySet();

    /** The subscriptions that wait for the start, or null after it. */
    private List<TopicSubscription> early = new ArrayList<>();

    /** Is null unless the node owns an engine with a journal. */
    private Journal journal;

    /** Is null unless the engine has a journal. */
    private Replay.Source source;
    private long startMs;
    private long storeNs;

    /** The mark at which the closing node stopped queueing broadcasts for durable listeners. */
    private long finalMark = JournalMark.UNKNOWN;
    private boolean hasCaughtUp;
    private volatile boolean isResuming;

    private record Durable(TopicSubscription subscription, Progress progress)
    {
    }

    public DurableTopics(
        final Host host,
        final NodeClient client,
        final MemberListeners members,
        final GapListeners gaps,
        final ErrorHandler errors)
    {
        this.host = host;
        this.client = client;
        this.members = members;
        this.gaps = gaps;
        this.errors = errors;
    }

    /**
     * Prepares a subscription, which has not received a message yet.
     *
     * @param register makes the subscription receive live messages.
     */
    synchronized void add(final TopicSubscription subscription, final Runnable register)
    {
        if (early != null)
        {
            early.add(subscription);
            register.run();
            return;
        }

        if (durables.stream().anyMatch(durable ->
            durable.subscription.name.equals(subscription.name) && durable.subscription.isStopped()))
        {
            resubscribed.add(subscription.name.toString());
        }
        final Replay replay = subscription.options.replayStart() == null ? null : replayFromTime(subscription);
        register.run();
        if (replay != null)
        {
            openEnded.add(replay);
        }
    }

    private Replay replayFromTime(final TopicSubscription subscription)
    {
        if (source == null)
        {
            throw new IllegalStateException("Cannot replay topic \"" + subscription.name + "\", because the engine " +
                "has no journal. Set hearsay.journal, or subscribe without replaySince.");
        }
        final Instant time = subscription.options.replayStart();
        final long timeMs = time.isBefore(Instant.EPOCH) ? 0 : TimeUnit.SECONDS.toMillis(time.getEpochSecond()) ==
            Long.MAX_VALUE ? Long.MAX_VALUE : time.toEpochMilli();
        return subscription.replay(source, History.inJournalSince(timeMs), JournalMark.UNKNOWN);
    }

    /**
     * Resumes the subscriptions that exist, before the started client is polled.
     *
     * @param ownJournal the journal of the node's own engine, or null.
     */
    public synchronized void start(final Journal ownJournal, final long nowMs)
    {
        journal = ownJournal;
        startMs = nowMs;
        storeNs = host.nanoTime();
        final Path directory = journal != null ? journal.directory() : journalDirectory();
        source = directory == null ? null : new Replay.Source(directory, host, this::senderOf, this::onGap, errors);
        final List<TopicSubscription> subscriptions = early.stream().filter(each -> !each.isStopped()).toList();
        early = null;
        subscriptions.stream().filter(subscription -> subscription.options.replayStart() != null)
            .forEach(subscription -> openEnded.add(replayFromTime(subscription)));
        if (journal != null)
        {
            // A cache is empty at the start, so it needs no earlier invalidations.
            resume(subscriptions.stream()
                .filter(each -> !each.name.toString().startsWith(TableLimits.RESERVED_PREFIX)).toList());
        }
    }

    /** Creates a spill that begins with the message that is being delivered. */
    Replay spill(final TopicSubscription subscription)
    {
        final Replay spill = Replay.spill(source, subscription, mark());
        openEnded.add(spill);
        return spill;
    }

    private Path journalDirectory()
    {
        try
        {
            return client.journalDirectory();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("Cannot find the engine's journal: " + ex.getMessage(), ex);
        }
    }

    private void resume(final List<TopicSubscription> subscriptions)
    {
        final Map<String, TopicPosition> stored = journal.restorePositions();
        final long end = journal.openedPosition();
        final TopicPosition initial = new TopicPosition(end, Map.of(), true);
        final Set<String> names = new HashSet<>();
        for (final TopicSubscription subscription : subscriptions)
        {
            names.add(subscription.name.toString());
            if (subscription.options.replayStart() == null)
            {
                final Progress progress =
                    new Progress(stored == null ? initial : stored.getOrDefault(subscription.name.toString(), initial));
                subscription.makeDurable(progress);
                durables.add(new Durable(subscription, progress));
            }
        }

        final Map<String, TopicPosition> positions = positions();
        if (stored == null || !stored.isEmpty() || !positions.isEmpty())
        {
            journal.storeInitialPositions(positions);
        }
        if (stored != null)
        {
            stored.keySet().stream().filter(name -> !names.contains(name)).sorted().forEach(this::reportDropped);
        }

        for (final Durable durable : durables)
        {
            final long position = durable.progress.restored.position();
            if (position < end)
            {
                durable.subscription.replay(source, History.inJournalFrom(position), end);
                isResuming = true;
                continue;
            }
            durable.progress.onReplayed();
            if (stored == null)
            {
                final MessageGap gap =
                    new MessageGap(0, 0, GapCause.NOT_IN_JOURNAL, Set.of(durable.subscription.name.toString()), false);
                durable.subscription.onGap(gap);
                replayGaps.add(gap);
            }
        }
    }

    private void reportDropped(final String name)
    {
        errors.onError(new Warning(Warning.Code.POSITION_DISCARDED,
            "Topic \"" + name + "\" had no listener when the node started, so " +
            "its position in the journal was discarded. Subscribe before start() to resume a topic."));
    }

    private Member senderOf(final long nodeId)
    {
        return members.present().stream().filter(member -> member.nodeId() == nodeId).findFirst().orElseGet(() ->
            MemberSnapshot.of(
            nodeId, MemberEntry.read(journal == null ? null : journal.rememberedMember(nodeId)),
            Member.State.FAILED, 0));
    }

    private void onGap(final MessageGap gap)
    {
        replayGaps.add(gap);
        client.wakePoller();
    }

    /** Returns a position before which the journal has no message that the node has yet to receive. */
    long mark()
    {
        return isStopping() ? finalMark : Math.max(client.journalMark().position(), journal.openedPosition());
    }

    /** Leaves further broadcasts to the next process, so that the listeners of a topic can reach the same position. */
    public void beginStop()
    {
        finalMark = mark();
    }

    boolean isStopping()
    {
        return finalMark != JournalMark.UNKNOWN;
    }

    /** Returns true if the previous process may have received a message that is not in its journal. */
    boolean mayPrecedeStart(final long publishedMs)
    {
        return !hasCaughtUp || publishedMs <= startMs;
    }

    /** Returns true until the listeners have the messages that were journaled before the start. Thread-safe. */
    public boolean isResuming()
    {
        return isResuming;
    }

    public boolean hasDurableTopics()
    {
        return !durables.isEmpty();
    }

    /** Returns true if the node has a journal, but no subscription that resumes from it. */
    public boolean isJournalUnused()
    {
        return journal != null && durables.isEmpty();
    }

    public void doWork()
    {
        if (!openEnded.isEmpty())
        {
            openEnded.removeIf(replay -> replay.findEnd(client.journalMark()));
        }
        for (MessageGap gap = replayGaps.poll(); gap != null; gap = replayGaps.poll())
        {
            gaps.onGap(gap, true);
        }
    }

    /**
     * Stores the positions that have changed.
     *
     * @param isSynced true if the engine has caught up, and the node has read everything that it has delivered.
     */
    public void onTimer(final long nowNs, final boolean isSynced)
    {
        hasCaughtUp |= isSynced;
        isResuming = isResuming && durables.stream()
            .anyMatch(durable -> durable.progress.isReplaying() && !durable.subscription.isStopped());
        if (nowNs - storeNs >= 0 && advance())
        {
            storeNs = nowNs + STORE_INTERVAL_NS;
            store();
        }
    }

    /** Lets the idle listeners follow the journal, and returns true if any position has changed. */
    private boolean advance()
    {
        boolean isChanged = false;
        for (final Durable durable : durables)
        {
            // The mailbox of a closed subscription is empty too, so the order of these checks matters.
            if (!durable.subscription.mailbox.isBusy() && !durable.subscription.isStopped())
            {
                durable.progress.advanceTo(mark());
            }
            isChanged |= durable.progress.pollChange();
        }
        return isChanged;
    }

    /**
     * Stops the topics whose listeners are at the same position, and returns true if that applies to all. A topic
     * resumes at its slowest listener, so the others would receive messages again.
     *
     * @param closer the thread that is closing the node. A listener on that thread cannot catch up.
     */
    public boolean tryStop(final Thread closer)
    {
        final List<Durable> stoppable = durables.stream().filter(durable -> isStoppable(durable, closer)).toList();
        advance();
        stoppable.forEach(durable -> durable.progress.stop());
        return stoppable.size() == durables.size();
    }

    private boolean isStoppable(final Durable durable, final Thread closer)
    {
        final List<Durable> topic =
            durables.stream().filter(other -> other.subscription.name.equals(durable.subscription.name)).toList();
        return topic.size() == 1 || durable.progress.isStopped() ||
            topic.stream().noneMatch(other -> other.subscription.mailbox.isBusy()) ||
            topic.stream().anyMatch(other -> other.progress.isCallingOn(closer));
    }

    /** Leaves the remaining messages to the next process. */
    public void stop()
    {
        advance();
        durables.forEach(durable -> durable.progress.stop());
    }

    /** Returns true while a listener has a call in progress on any thread but the given one. */
    public boolean isCalling(final Thread excluded)
    {
        return durables.stream().anyMatch(durable -> durable.progress.isCalling(excluded));
    }

    /** Passes the positions to the journal, which writes them soon, and at the latest when it closes. */
    public void store()
    {
        journal.storePositions(positions());
    }

    private Map<String, TopicPosition> positions()
    {
        final Map<String, TopicPosition> positions = new HashMap<>();
        for (final Durable durable : durables)
        {
            final String name = durable.subscription.name.toString();
            final TopicPosition position = durable.progress.snapshot(hasCaughtUp);
            positions.merge(name, resubscribed.contains(name) ? position.inexact() : position, TopicPosition::min);
        }
        return positions;
    }
}
