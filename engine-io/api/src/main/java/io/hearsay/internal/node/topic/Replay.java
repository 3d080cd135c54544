package io.hearsay.internal.node.topic;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.History;
import io.hearsay.engine.MessageHeader;
import io.hearsay.internal.client.DeliveredHeader;
import io.hearsay.internal.client.JournalMark;
import io.hearsay.internal.client.JournalReplay;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.node.callback.Mailbox;
import io.hearsay.internal.node.callback.MessageGap;
import io.hearsay.internal.node.message.ReceivedMessage;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/**
 * Delivers the journal's messages to one subscription before its live messages. The replay is a call that keeps putting
 * itself back at the head of the mailbox. It therefore reads at the listener's pace and on the listener's thread, and a
 * slow disk delays nothing else.
 * <p>
 * A durable subscription whose mailbox overflows <em>spills</em>: it queues a replay in place of its further messages,
 * until that replay is next in line.
 */
final class Replay implements Mailbox.BlockingCall, AutoCloseable
{
    /** The time for which a replay waits for the journal to store the messages that preceded the subscription. */
    private static final long WRITE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private final Source source;
    private final TopicSubscription subscription;
    private final History start;

    /** The first live message of each publisher, if it arrived before the end of the replay was known. */
    private final Map<Long, Long> firstLive = new ConcurrentHashMap<>();

    /** The messages of each publisher that this replay stands for, or null if it is not a spill. */
    private final Map<Long, Range> spilled;
    private final Queue<Runnable> calls = new ArrayDeque<>(2);
    private volatile long endPosition;
    private volatile boolean isDone;
    private volatile boolean hasBegun;

    /** The mark that was outdated when the subscription began, or null before the conductor has looked. */
    private Long outdatedMark;
    private JournalReplay reader;
    private long waitedNs;
    private int length;

    /** The position of the read that returned the first spilled message, which may include earlier messages. */
    private long firstReadPosition = Long.MAX_VALUE;

    /** Consecutive messages of one publisher. Those up to {@code lastRepeated} may have been delivered before. */
    private static final class Range
    {
        private long first = Long.MAX_VALUE;
        private long last;
        private long lastRepeated;
    }

    /** The journal of a node, and the receivers of a replay's problems. */
    record Source(
        Path directory, Host host, LongFunction<Member> senders, Consumer<MessageGap> gaps, ErrorHandler errors)
    {
    }

    /**
     * Creates a replay, which the caller must submit to the subscription's mailbox before any live message.
     *
     * @param endPosition the position of the first live message, or {@link JournalMark#UNKNOWN}.
     */
    Replay(final Source source, final TopicSubscription subscription, final History start, final long endPosition)
    {
        this(source, subscription, start, endPosition, null);
    }

    private Replay(
        final Source source,
        final TopicSubscription subscription,
        final History start,
        final long endPosition,
        final Map<Long, Range> spilled)
    {
        this.spilled = spilled;
        this.source = source;
        this.subscription = subscription;
        this.start = start;
        this.endPosition = endPosition;
    }

    /** Creates a spill, given a journal position that precedes its first message. */
    static Replay spill(final Source source, final TopicSubscription subscription, final long position)
    {
        return new Replay(source, subscription, History.inJournalFrom(position), JournalMark.UNKNOWN, new HashMap<>());
    }

    /** Returns true if this spill can stand for further messages. */
    boolean isOpen()
    {
        return outdatedMark == null && !isDone;
    }

    void onSpilled(final long publisherId, final long sequence, final boolean isRepeat)
    {
        final Range range = spilled.computeIfAbsent(publisherId, id -> new Range());
        range.first = Math.min(range.first, sequence);
        range.last = sequence;
        range.lastRepeated = isRepeat ? sequence : range.lastRepeated;
    }

    void onLiveMessage(final long publisherId, final long sequence)
    {
        if (endPosition == JournalMark.UNKNOWN)
        {
            firstLive.putIfAbsent(publisherId, sequence);
        }
    }

    /** Ends the replay at the first mark that covers the messages before the live ones. Returns true once it has. */
    boolean findEnd(final JournalMark mark)
    {
        if (spilled != null && !hasBegun)
        {
            return isDone;
        }

        outdatedMark = outdatedMark == null ? mark.position() : outdatedMark;
        if (endPosition == JournalMark.UNKNOWN && (mark.isCurrent() || mark.position() != outdatedMark))
        {
            endPosition = mark.position();
        }
        return endPosition != JournalMark.UNKNOWN || isDone;
    }

    @Override
    public void run()
    {
        hasBegun = true;
        try
        {
            final Runnable call = next();
            if (call != null)
            {
                call.run();
            }
        }
        finally
        {
            if (!isDone)
            {
                subscription.mailbox.submitFirst(length, this);
            }
        }
    }

    /** Returns the next call of a listener, or null. */
    private Runnable next()
    {
        if (subscription.isStopped())
        {
            close();
            return null;
        }

        length = 0;
        if (calls.isEmpty() && !read())
        {
            await();
        }
        return calls.poll();
    }

    /** Returns false if the journal has to store more records first. */
    private boolean read()
    {
        if (isDone || endPosition == JournalMark.UNKNOWN)
        {
            return isDone;
        }

        try
        {
            reader = reader != null ? reader : JournalReplay.openUpTo(
                source.directory, readerOptions(), endPosition, source.senders);
            // A durable subscription resumes in files that will not grow before its end.
            final boolean hasRead = !reader.isAtEnd() && reader.pollOne(this::onMessage);
            if (reader.isAtEnd() || !hasRead && spilled == null && start.kind() == History.Kind.FROM_POSITION)
            {
                calls.add(this::finish);
            }
            waitedNs = hasRead ? 0 : waitedNs;
            return hasRead || !calls.isEmpty();
        }
        catch (final IOException | UncheckedIOException ex)
        {
            source.errors.onError(new Warning(Warning.Code.REPLAY_FAILED,
                "Cannot replay the journal for " + subscription.mailbox + ": " + ex.getMessage(), ex));
            abandon();
            return true;
        }
    }

    private void await()
    {
        source.host.pause(Signal.POLL_INTERVAL_NS);
        waitedNs += Signal.POLL_INTERVAL_NS;
        if (waitedNs >= WRITE_TIMEOUT_NS)
        {
            abandon();
        }
    }

    private void abandon()
    {
        onGap(0, 1, 0, GapCause.NOT_IN_JOURNAL);
        calls.add(this::finish);
    }

    private ClientContext readerOptions()
    {
        return new ClientContext().history(start).topics(subscription.name.number()).deliverLocal(true)
            .gapHandler(this::onGap).errorHandler(source.errors);
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int size, final MessageHeader header)
    {
        final long sequence = ((DeliveredHeader)header).lastSequence();
        final Range range = spilled == null ? null : spilled.get(header.nodeId());
        final boolean isWanted = spilled == null ? sequence < firstLive.getOrDefault(header.nodeId(), Long.MAX_VALUE) :
            range != null && sequence >= range.first && sequence <= range.last;
        if (!isWanted || !subscription.name.matches(header.topic(), buffer, offset, size))
        {
            return;
        }

        length = size;
        final ReceivedMessage<byte[]> message = ReceivedMessage.copyOf(subscription.name, buffer, offset, size, header);
        final long position = reader.recordPosition();
        firstReadPosition = Math.min(firstReadPosition, position);
        calls.add(range == null ? subscription.replayed(message, position, header.nodeId(), sequence) :
            subscription.durableCall(
            message, position > firstReadPosition ? position : 0, header.nodeId(), sequence,
            sequence <= range.lastRepeated));
    }

    private void onGap(final long publisherId, final long first, final long last, final GapCause cause)
    {
        final long count = MessageGap.countOf(first, last, cause, source.senders.apply(publisherId).isPresent());
        final MessageGap gap = new MessageGap(publisherId, count, cause, Set.of(subscription.name.toString()), true);
        calls.add(() ->
        {
            if (spilled == null || cause != GapCause.LOST) // The node has reported a loss when it occurred.
            {
                source.gaps.accept(gap);
            }
            subscription.callGapListener(gap);
        });
    }

    private void finish()
    {
        subscription.onReplayed();
        close();
    }

    /** Ends the replay. It must be the listener's current call, or have been removed from the mailbox. */
    @Override
    public void close()
    {
        isDone = true;
        CloseHelper.close(reader);
        reader = null;
    }
}
