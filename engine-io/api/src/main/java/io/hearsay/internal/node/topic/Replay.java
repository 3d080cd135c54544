package io.hearsay.internal.node.topic;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

import io.hearsay.GapCause;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.History;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.delivery.DeliveredHeader;
import io.hearsay.internal.client.delivery.JournalMark;
import io.hearsay.internal.client.delivery.JournalReplay;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.node.callback.Mailbox;
import io.hearsay.internal.node.callback.MessageGap;
import io.hearsay.internal.node.message.ReceivedMessage;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Delivers the journal's messages from the cursor of a subscription that is behind, until it reaches the live messages
 * in its mailbox. The two may overlap, because the cursor filters duplicates.
 * <p>
 * The replay is a call that keeps putting itself back at the head of the mailbox. It therefore reads at the listener's
 * pace and on the listener's thread, and a slow disk delays nothing else.
 */
final class Replay implements Mailbox.BlockingCall, AutoCloseable
{
    /** The time for which a replay waits for a journal that has not stored a message, or cannot be read. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long REOPEN_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int MESSAGES_PER_READ = 64;

    private final JournalSource source;
    private final TopicSubscription subscription;
    private final Cursor cursor;
    private final NextMark end;
    /** The calls that have been read. Each becomes one call of the mailbox. */
    private final Queue<Call> calls = new ArrayDeque<>(2);

    private volatile State state = State.QUEUED;
    private JournalReplay reader;
    private long readerEnd;
    private long furthestPosition;
    private long waitedPosition;
    private long waitedNs;

    private record Call(int length, Runnable action)
    {
    }

    private enum State
    {
        QUEUED, READING, DONE
    }

    /**
     * Creates a replay, which the caller must submit to the subscription's mailbox.
     *
     * @param endPosition the position of the first live message, or {@link JournalMark#UNKNOWN}.
     */
    Replay(
        final JournalSource source, final TopicSubscription subscription, final Cursor cursor, final long endPosition)
    {
        this.source = source;
        this.subscription = subscription;
        this.cursor = cursor;
        end = new NextMark(endPosition);
    }

    /** Returns true if this replay will include the message that the conductor is receiving. */
    boolean isOpenEnded()
    {
        return !end.hasBegun() && state != State.DONE;
    }

    boolean isDone()
    {
        return state == State.DONE;
    }

    /** Lets the conductor search for the end of the replay. Returns true if no further call is needed. */
    boolean findEnd()
    {
        return source.search(end) || isDone();
    }

    @Override
    public void run()
    {
        if (isDone() || subscription.isStopped())
        {
            close();
            return;
        }
        if (state == State.QUEUED)
        {
            state = State.READING;
            source.findEnd(this);
            subscription.mailbox.submitFirst(0, this); // A removed direct call may have claimed this turn.
            return;
        }

        Call call = null;
        try
        {
            if (calls.isEmpty())
            {
                read();
            }
            call = calls.poll();
        }
        finally
        {
            // A retry of the call must be able to precede this.
            subscription.mailbox.submitFirst(call == null ? 0 : call.length, this);
        }
        if (call != null)
        {
            call.action.run();
        }
    }

    private void read()
    {
        try
        {
            if (end.isReached(cursor.position()))
            {
                close();
            }
            else if (!poll())
            {
                await(Signal.POLL_INTERVAL_NS, null);
            }
        }
        catch (final IOException | RuntimeException | InternalError ex) // A mapped file fails with an error.
        {
            closeReader();
            await(REOPEN_DELAY_NS, ex);
        }
    }

    /** Returns false if the journal has to store more records first. */
    private boolean poll() throws IOException
    {
        if (reader == null && !open())
        {
            return false;
        }
        if (!reader.isAtEnd() && reader.poll(this::onMessage, MESSAGES_PER_READ))
        {
            furthestPosition = Math.max(furthestPosition, reader.recordPosition());
            return true;
        }
        // The files of an earlier process do not grow.
        if (reader.isAtEnd() || readerEnd <= source.openedPosition())
        {
            closeReader();
            cursor.advanceTo(readerEnd, false);
            return true;
        }
        return false;
    }

    /** A journal whose disk has failed provides no end, but the backlog up to its latest mark is still readable. */
    private boolean open() throws IOException
    {
        final boolean startsAtTime = cursor.position() == JournalMark.UNKNOWN;
        readerEnd = end.position() != JournalMark.UNKNOWN || startsAtTime ? end.position() : source.mark();
        if (readerEnd > cursor.position())
        {
            final History start = startsAtTime ? History.inJournalSince(subscription.options.historySince()) :
                History.inJournalFrom(cursor.position());
            final ClientContext options = new ClientContext().history(start).gapHandler(this::onGap);
            final TopicName name = subscription.selector.name();
            reader = source.open(name == null ? options : options.topics(name.number()), readerEnd);
        }
        return reader != null;
    }

    private void await(final long durationNs, final Throwable failure)
    {
        source.host.pause(durationNs);
        waitedNs = durationNs + (waitedPosition == furthestPosition ? waitedNs : 0);
        waitedPosition = furthestPosition;
        if (waitedNs < TIMEOUT_NS)
        {
            return;
        }
        if (failure != null)
        {
            source.errors.onError(new Warning(Warning.Code.REPLAY_FAILED,
                "Cannot replay the journal for " + subscription.mailbox + ": " + failure + ". Correct this error.",
                failure));
            if (subscription.key() != null)
            {
                waitedNs = 0; // The backlog is still on the disk, so a durable subscription keeps trying.
                return;
            }
        }
        onGap(0, 1, 0, GapCause.NOT_IN_JOURNAL);
        calls.add(new Call(0, () ->
        {
            cursor.advanceTo(end.position(), false);
            state = State.DONE;
        }));
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int size, final MessageHeader header)
    {
        if (subscription.selector.matches(header.topic(), buffer, offset, size))
        {
            final TopicName name = subscription.selector.nameOf(header.topic(), buffer, offset, size);
            final Broadcast broadcast = new Broadcast(
                ReceivedMessage.copyOf(name, buffer, offset, size, header), header.nodeId(),
                ((DeliveredHeader)header).lastSequence(), reader.recordPosition(), false);
            calls.add(new Call(size, () -> subscription.deliver(broadcast)));
        }
    }

    private void onGap(final long publisherId, final long first, final long last, final GapCause cause)
    {
        final long count = MessageGap.countOf(first, last, cause, source.senderOf(publisherId).isPresent());
        final MessageGap gap = new MessageGap(publisherId, count, cause, subscription.topics(), true);
        // The node has reported a loss of this process when it occurred.
        final boolean isNew = cause != GapCause.LOST || reader.recordPosition() < source.openedPosition();
        calls.add(new Call(0, () ->
        {
            if (cause != GapCause.LOST || !cursor.covers(publisherId, last))
            {
                if (isNew)
                {
                    source.report(gap);
                }
                subscription.callGapHandler(gap);
            }
        }));
    }

    private void closeReader()
    {
        CloseHelper.close(reader);
        reader = null;
    }

    /** Ends the replay. It must be the listener's current call, or have been removed from the mailbox. */
    @Override
    public void close()
    {
        state = State.DONE;
        calls.clear();
        closeReader();
    }
}
