package io.hearsay.internal.node.topic;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.delivery.JournalMark;
import io.hearsay.internal.client.delivery.JournalReplay;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.node.callback.GapListeners;
import io.hearsay.internal.node.callback.MemberListeners;
import io.hearsay.internal.node.callback.MessageGap;

/** Gives a node's replays access to its engine's journal. Thread-safe, except for the methods of the conductor. */
public final class JournalSource
{
    final Host host;
    final Conditions errors;

    private final NodeClient client;
    private final MemberListeners members;
    private final GapListeners gaps;
    private final Queue<Replay> openEnded = new ConcurrentLinkedQueue<>();

    /** Is null unless the node owns an engine with a journal. */
    private Journal ownJournal;

    /** Is null unless the engine has a journal. */
    private Path directory;
    private volatile long mark;

    public JournalSource(
        final Host host,
        final NodeClient client,
        final MemberListeners members,
        final GapListeners gaps,
        final Conditions errors)
    {
        this.host = host;
        this.client = client;
        this.members = members;
        this.gaps = gaps;
        this.errors = errors;
    }

    void start(final Journal journal)
    {
        ownJournal = journal;
        mark = openedPosition();
        try
        {
            directory = journal != null ? journal.directory() : client.connection().journalDirectory();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("Cannot find the engine's journal: " + ex.getMessage(), ex);
        }
    }

    boolean exists()
    {
        return directory != null;
    }

    /** Returns the journal of the node's own engine, or null. */
    Journal ownJournal()
    {
        return ownJournal;
    }

    /** Returns the end of the records that earlier processes have written to the node's own journal, or 0. */
    long openedPosition()
    {
        return ownJournal == null ? 0 : ownJournal.openedPosition();
    }

    /** Returns a position before which the journal has no message that the node has yet to receive. */
    long mark()
    {
        return mark;
    }

    /** Returns the mark at the message that is being received. Only the conductor may call this method. */
    JournalMark currentMark()
    {
        return client.attachment().mark();
    }

    JournalReplay open(final ClientContext options, final long endPosition) throws IOException
    {
        return JournalReplay.openUpTo(
            directory, options.errorHandler(errors), endPosition, this::senderOf);
    }

    Member senderOf(final long nodeId)
    {
        return members.present().stream().filter(member -> member.nodeId() == nodeId).findFirst().orElseGet(() ->
            MemberSnapshot.of(
                nodeId, MemberEntry.read(ownJournal == null ? null : ownJournal.rememberedMember(nodeId)),
                Member.State.FAILED, 0));
    }

    void findEnd(final Replay replay)
    {
        openEnded.add(replay);
        client.connection().wakeEngine();
        client.wakePoller();
    }

    /** Continues a search, and returns true if it is complete. Only the conductor may call this method. */
    boolean search(final NextMark next)
    {
        // An attached node reports a gap for the end of its engine, which covers the messages after the last mark.
        final boolean isDetached = ownJournal == null && client.connection().isOver();
        return next.search(currentMark(), isDetached ? 0 : client.selection().version());
    }

    /** Passes a gap to the node's gap listeners and error handler. */
    void report(final MessageGap gap)
    {
        gaps.submit(gap, true);
        client.wakePoller();
    }

    /** Only the conductor may call this method. */
    void doWork()
    {
        if (exists() && currentMark().position() > mark)
        {
            mark = currentMark().position();
        }
        if (!openEnded.isEmpty())
        {
            openEnded.removeIf(Replay::findEnd);
        }
    }
}
