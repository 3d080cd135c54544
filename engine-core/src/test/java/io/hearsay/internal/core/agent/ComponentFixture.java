package io.hearsay.internal.core.agent;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.reliability.AckSender;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.ErrorHandler;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;

/**
 * Holds the shared components of one node without an agent, so that a test can step a single protocol class.
 */
public final class ComponentFixture
{
    public final NodeFixture environment = new NodeFixture();
    public final NodeComponents node;

    public ComponentFixture(final Settings settings)
    {
        this(settings, null);
    }

    public ComponentFixture(final Settings settings, final MessageJournal journal)
    {
        node = new NodeComponents(environment.context(settings, journal));
        node.onCycle(CycleClock.START_NS, environment.nowUs);
    }

    public long nowNs()
    {
        return node.clock.nowNs();
    }

    /** Returns the node's environment with another error handler. */
    public Env envReportingTo(final ErrorHandler errorHandler)
    {
        return new Env(node.clock, node.env.timers(), node.settings, node.counters,
            new Conditions(errorHandler, node.clock::nowNs, node.clock::nowMs), node.random);
    }

    public void advance(final long ns)
    {
        node.onCycle(nowNs() + ns, node.clock.nowUs() + ns / 1_000);
    }

    public long count(final CounterDescriptor counter)
    {
        return environment.count(counter);
    }

    /** Adds a live peer whose address handle equals its ID. */
    public Peer addPeer(final int id)
    {
        node.peers.discovery().discover(id);
        return node.peers.onPacket(id, id, 100, nowNs());
    }

    /** Adds a broadcast stream that starts at its first message. */
    public Origin addStream(final long id)
    {
        final Origin origin = node.store.origins().add(id, nowNs());
        origin.window.start(0);
        return origin;
    }

    public AckSender newAckSender(final int socketBufferLength)
    {
        return new AckSender(
            node.env, node.localNode, node.topology, node.store, node.peers, node.sender, () -> socketBufferLength);
    }

    /** Appends a record with one message. Returns false if the log is full. */
    public boolean append(final Origin origin, final long sequence, final int payloadLength, final int flags)
    {
        return append(origin, sequence, 1, payloadLength, flags);
    }

    /** Appends a batch of equally long messages, and returns false if the log is full. */
    public boolean append(
        final Origin origin, final long sequence, final int count, final int payloadLength, final int flags)
    {
        final int entryLength = BatchFlyweight.ENTRY_HEADER_LENGTH + payloadLength;
        final int length = RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH + count * entryLength;
        final int offset = node.store.claim(length, count);
        if (offset == MessageLog.FULL)
        {
            return false;
        }
        final MessageLog log = node.store.log();
        final int batch = offset + RecordDescriptor.BODY_OFFSET;
        BatchFlyweight.putHeader(log.buffer(), batch, origin.wireId(), sequence, 0, 1, count);
        for (int i = 0; i < count; i++)
        {
            final int entry = batch + BatchFlyweight.HEADER_LENGTH + i * entryLength;
            BatchFlyweight.entryLength(log.buffer(), entry, payloadLength);
        }
        log.append(offset, length, RecordDescriptor.BATCH, flags, origin.index(), (int)(nowNs() / MS_NS));
        node.store.onAppended(origin, offset, sequence, count);
        return true;
    }

    /** Fills the log behind a new reader that reads nothing, and returns the reader's cursor. */
    public LogCursor fillLog()
    {
        final LogCursor cursor = new LogCursor();
        node.store.log().add(cursor, node.store.log().tail());
        final Origin filler = addStream(-1);
        long sequence = 1;
        while (append(filler, sequence, 0, 0))
        {
            sequence++;
        }
        return cursor;
    }

    /** Returns the ranges of the gap notifications in the log, formatted as "first-last". */
    public List<String> gaps()
    {
        final MessageLog log = node.store.log();
        final List<String> gaps = new ArrayList<>();
        for (long position = log.tail(); position < log.head(); position = log.next(position))
        {
            final int body = log.offset(position) + RecordDescriptor.BODY_OFFSET;
            if (RecordDescriptor.kind(log.buffer(), log.offset(position)) == RecordDescriptor.GAP)
            {
                gaps.add(log.buffer().getLong(body + DeliveryDescriptor.GAP_FIRST_OFFSET) + "-" +
                    log.buffer().getLong(body + DeliveryDescriptor.GAP_LAST_OFFSET));
            }
        }
        return gaps;
    }
}
