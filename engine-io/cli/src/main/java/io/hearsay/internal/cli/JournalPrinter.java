package io.hearsay.internal.cli;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.Locale;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.journal.JournalHandler;
import io.hearsay.internal.journal.SkipCause;
import io.hearsay.internal.status.Amounts;
import org.agrona.DirectBuffer;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Prints one journal message per line, as JSON or as text with control characters escaped.
 */
final class JournalPrinter implements JournalHandler
{
    private final PrintWriter out;
    private final boolean isJson;
    private long messageCount;

    JournalPrinter(final PrintWriter out, final boolean isJson)
    {
        this.out = out;
        this.isJson = isJson;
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
        final String origin = Amounts.nodeId(BatchFlyweight.origin(buffer, offset));
        final int count = BatchFlyweight.count(buffer, offset);
        int at = offset + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            final byte[] bytes = new byte[BatchFlyweight.entryLength(buffer, at)];
            buffer.getBytes(at + BatchFlyweight.ENTRY_HEADER_LENGTH, bytes);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH + bytes.length;
            final String text = new String(bytes, UTF_8);
            final long sequence = BatchFlyweight.firstSequence(buffer, offset) + i;
            final int topic = BatchFlyweight.topic(buffer, offset);
            out.println(isJson ?
                JsonLines.object(
                    "position", position, "timeMs", timeMs, "local", isLocal, "origin", origin, "sequence", sequence,
                    "topic", topic, "text", text) :
                position + " " + time(timeMs) + " " + origin + "/" + sequence + (isLocal ? " local" : "") + " topic " +
                topic + ": " + SafeText.printable(text));
        }
        messageCount += count;
    }

    @Override
    public void onGap(final long position, final long count, final long timeMs)
    {
        out.println(isJson ?
            JsonLines.object("position", position, "timeMs", timeMs, "gap", count) :
            position + " " + time(timeMs) + " " + count + " messages are missing because the journal was blocked");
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
