package io.hearsay.internal.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.MemberHandler;
import io.hearsay.engine.GapHandler;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.status.Amounts;
import org.agrona.DirectBuffer;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Prints messages, gaps and membership changes. Each payload is written unchanged on one line unless JSON or raw output
 * is selected. On a terminal, the publisher's name is added and control characters are escaped.
 */
final class MessagePrinter implements MessageHandler, GapHandler, MemberHandler
{
    private final PrintStream out;
    private final PrintWriter err;
    private final boolean isJson;
    private final boolean isTerminal;
    private final boolean isRaw;
    private byte[] bytes = new byte[1_024];

    MessagePrinter(final PrintStream out, final PrintWriter err, final boolean isJson, final boolean isTerminal)
    {
        this(out, err, isJson, isTerminal, false);
    }

    private MessagePrinter(
        final PrintStream out,
        final PrintWriter err,
        final boolean isJson,
        final boolean isTerminal,
        final boolean isRaw)
    {
        this.isRaw = isRaw;
        this.out = out;
        this.err = err;
        this.isJson = isJson;
        this.isTerminal = isTerminal;
    }

    /** Creates a printer that writes payloads unchanged and without separators. */
    static MessagePrinter raw(final PrintStream out, final PrintWriter err)
    {
        return new MessagePrinter(out, err, false, false, true);
    }

    @Override
    public void onMessage(final DirectBuffer payload, final int offset, final int length, final MessageHeader header)
    {
        final TopicName name = TopicName.read(header.topic(), payload, offset, length);
        final int value = name == null ? offset : name.valueOffset(payload, offset, length);
        final Object topic = name == null ? (Object)header.topic() : name.toString();
        final Object headers = name == null || !isJson ? null : headersOf(name, payload, offset, length);
        print(topic, headers, payload, value, offset + length - value, header);
    }

    /** Returns the headers of a message, a description of their defect, or null if there are none. */
    private static Object headersOf(
        final TopicName name, final DirectBuffer payload, final int offset, final int length)
    {
        try
        {
            final Map<String, String> headers = name.headers(payload, offset, length);
            return headers.isEmpty() ? null : headers;
        }
        catch (final IllegalArgumentException ex)
        {
            return ex.getMessage();
        }
    }

    private void print(
        final Object topic,
        final Object headers,
        final DirectBuffer payload,
        final int offset,
        final int length,
        final MessageHeader header)
    {
        if (bytes.length < length)
        {
            bytes = new byte[length];
        }

        payload.getBytes(offset, bytes, 0, length);
        if (isJson)
        {
            final List<Object> fields = new ArrayList<>(List.of("origin", Amounts.nodeId(header.nodeId())));
            final Member sender = header.sender();
            fields.addAll(sender == null ? List.of() : List.of("name", sender.name()));
            if (sender != null && !sender.identity().isEmpty())
            {
                fields.addAll(List.of("identity", sender.identity()));
            }
            fields.addAll(List.of(
                header.isPointToPoint() ? "pointToPointSequence" : "sequence", displaySequence(header.sequence()),
                "topic", topic, "text", Arrays.copyOf(bytes, length)));
            fields.addAll(headers == null ? List.of() : List.of("headers", headers));
            printJson(fields.toArray());
            return;
        }
        if (isTerminal)
        {
            final Member member = header.sender();
            final String name = member == null ? Amounts.nodeId(header.nodeId()) : member.name();
            out.print(SafeText.line(name) + ": " + SafeText.printable(Arrays.copyOf(bytes, length)));
        }
        else
        {
            out.write(bytes, 0, length);
        }
        if (!isRaw)
        {
            out.write('\n');
        }
    }

    /**
     * Returns the sequence number to display. Point-to-point messages are numbered internally from a large offset to
     * distinguish them from broadcasts, and this method subtracts that offset.
     */
    private static long displaySequence(final long sequence)
    {
        return BatchFlyweight.isPointToPoint(sequence) ? sequence - BatchFlyweight.MAX_BROADCAST_SEQUENCE : sequence;
    }

    private void printJson(final Object... fields)
    {
        final byte[] line = (JsonLines.object(fields) + "\n").getBytes(UTF_8);
        out.write(line, 0, line.length);
    }

    @Override
    public void onMember(final Member.Event event, final Member member)
    {
        final String change = switch (event)
        {
            case JOINED -> member.address().isEmpty() || member.name().equals(member.address()) ?
                " joined" : " joined at " + member.address();
            case LEFT -> " left";
            case FAILED -> " failed (unreachable)";
            case UPDATED -> null;
        };
        if (change != null)
        {
            out.flush(); // Print a member's last messages before reporting its departure.
            Terminal.report(err, member.name() + change);
        }
    }

    @Override
    public void onGap(final long origin, final long first, final long last, final GapCause cause)
    {
        if (!isJson)
        {
            out.flush(); // Print the preceding messages before reporting the gap.
            final String publisher =
                Amounts.nodeId(origin) + (BatchFlyweight.isPointToPoint(first) ? " to this node" : "");
            Terminal.report(err, text(publisher, displaySequence(first), displaySequence(last), cause));
            return;
        }

        final String name = cause.name().toLowerCase(Locale.ROOT).replace('_', '-');
        switch (cause)
        {
            case NOT_IN_JOURNAL, SLOW_CONSUMER -> printJson("gap", name, "count", last);
            case MEMBER_UNREACHABLE -> printJson("node", Amounts.nodeId(origin), "gap", name, "count", last);
            default ->
            {
                final boolean isPointToPoint = BatchFlyweight.isPointToPoint(first);
                printJson(
                    "origin", Amounts.nodeId(origin), "gap", name,
                    isPointToPoint ? "pointToPointFirst" : "first", displaySequence(first),
                    isPointToPoint ? "pointToPointLast" : "last", displaySequence(last));
            }
        }
    }

    private static String text(final String origin, final long first, final long last, final GapCause cause)
    {
        final boolean isOne = first == last;
        final String messages = (isOne ? "message " + first : "messages " + first + " to " + last) + " from " + origin;
        final String count = isOne ? "1 message" : last + " messages";
        return switch (cause)
        {
            case LOST -> "Lost " + messages + ": no reachable node has a copy.";
            case NOT_IN_JOURNAL -> last == 0 ? "Part of the journal has been deleted or cannot be read." :
                "The journal skipped " + count + " while it was blocked.";
            case SLOW_CONSUMER -> "Missed " + count + ": evicted from the log during slow output or catch-up.";
            case MEMBER_UNREACHABLE ->
                "Could not deliver " + count + " to " + origin + ": the node left or is unreachable.";
            case INCOMPLETE -> "Dropped an incomplete fragmented message from " + origin + " (sequence numbers " +
                first + " to " + last + ").";
            default -> "Messages may be missing: " + cause.explanation();
        };
    }
}
