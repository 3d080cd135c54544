package io.hearsay.internal.cli;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.TopicName;
import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.journal.JournalHandler;
import io.hearsay.internal.journal.SkipCause;
import io.hearsay.internal.status.Amounts;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Prints one journal message per line, as JSON or as text with control characters escaped. Fragmented messages are
 * reassembled, and internal records for tables and membership are omitted.
 */
final class JournalPrinter implements JournalHandler, MessageAssembler.GapConsumer
{
    private final PrintWriter out;
    private final boolean isJson;
    private final MessageAssembler assembler;
    private long messageCount;
    private long recordTimeMs;

    JournalPrinter(final PrintWriter out, final boolean isJson)
    {
        this.out = out;
        this.isJson = isJson;
        final int capacity = (int)Math.min(MessageAssembler.MAX_CAPACITY, Runtime.getRuntime().maxMemory() / 4);
        assembler = new MessageAssembler(
            capacity, MessageAssembler.Memory.HEAP, () -> TimeUnit.MILLISECONDS.toNanos(recordTimeMs), this);
    }

    long messageCount()
    {
        return messageCount;
    }

    @Override
    public void onBatch(
        final long position,
        final boolean isLocal,
        final long timeMs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (BatchFlyweight.isInternalTopic(BatchFlyweight.topic(buffer, offset)))
        {
            return;
        }

        recordTimeMs = timeMs;
        final long origin = BatchFlyweight.origin(buffer, offset);
        final int count = BatchFlyweight.count(buffer, offset);
        int entry = offset + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            final long sequence = BatchFlyweight.firstSequence(buffer, offset) + i;
            final int topic = BatchFlyweight.entryTopic(buffer, offset, entry);
            final int topicLength = BatchFlyweight.hasTopic(buffer, entry) ? BatchFlyweight.TOPIC_LENGTH : 0;
            final int payload = entry + BatchFlyweight.ENTRY_HEADER_LENGTH + topicLength;
            final int payloadLength = BatchFlyweight.entryLength(buffer, entry) - topicLength;
            final boolean isAuthorized = !BatchFlyweight.isDenied(buffer, entry);
            if (isAuthorized && !BatchFlyweight.isFragment(buffer, entry))
            {
                print(position + i, isLocal, origin, sequence, topic, new UnsafeBuffer(buffer, payload, payloadLength));
            }
            else if (isAuthorized && assembler.add(origin, sequence, buffer, payload, payloadLength))
            {
                final DirectBuffer message = new UnsafeBuffer(assembler.message(), 0, assembler.length());
                print(position + i, isLocal, origin, assembler.sequence(), topic, message);
                assembler.release();
            }
            entry = payload + payloadLength;
        }
    }

    /** Reports the messages that are still incomplete at the end of the journal. */
    void onEndOfJournal()
    {
        assembler.dropIncomplete();
    }

    private void print(
        final long position,
        final boolean isLocal,
        final long origin,
        final long sequence,
        final int number,
        final DirectBuffer payload)
    {
        final TopicName name = TopicName.read(number, payload, 0, payload.capacity());
        final Object topic = name == null ? (Object)number : name.toString();
        final int valueOffset = name == null ? 0 : name.valueOffset(payload, 0, payload.capacity());
        final byte[] text = new byte[payload.capacity() - valueOffset];
        payload.getBytes(valueOffset, text);
        final String node = Amounts.nodeId(origin);
        final String mark = isLocal ? " local" : "";
        out.println(isJson ?
            JsonLines.object(
                "position", position, "timeMs", recordTimeMs, "local", isLocal, "origin", node, "sequence", sequence,
                "topic", topic, "text", text) :
            position + " " + time(recordTimeMs) + " " + node + "/" + sequence + mark +
            " topic " + SafeText.line(topic.toString()) + ": " + SafeText.printable(text));
        messageCount++;
    }

    @Override
    public void onIncomplete(final long origin, final long first, final long last)
    {
        final String node = Amounts.nodeId(origin);
        out.println(isJson ?
            JsonLines.object("origin", node, "first", first, "last", last, "skipped", "incomplete") :
            "Skipped an incomplete message from " + node + " (sequence numbers " + first + " to " + last + ").");
    }

    @Override
    public void onGap(final long position, final long count, final long timeMs)
    {
        out.println(isJson ?
            JsonLines.object("position", position, "timeMs", timeMs, "gap", count) :
            position + " " + time(timeMs) + " " + count + " messages are missing because the journal was blocked");
    }

    @Override
    public void onLost(final long position, final long origin, final long first, final long last, final long timeMs)
    {
        final String node = Amounts.nodeId(origin);
        out.println(isJson ?
            JsonLines.object(
                "position", position, "timeMs", timeMs, "origin", node, "first", first, "last", last,
                "skipped", "lost") :
            position + " " + time(timeMs) + " no peer could supply messages " + first + " to " + last + " of " + node);
    }

    @Override
    public void onSkip(final long position, final long nextPosition, final SkipCause cause)
    {
        final String name = cause.name().toLowerCase(Locale.ROOT);
        out.println(isJson ?
            JsonLines.object("position", position, "next", nextPosition, "skipped", name) :
            position + " skipped to " + nextPosition + ": " + name);
    }

    private static String time(final long timeMs)
    {
        return Instant.ofEpochMilli(timeMs).toString();
    }
}
