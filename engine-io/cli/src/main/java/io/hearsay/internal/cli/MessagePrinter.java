package io.hearsay.internal.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.Locale;

import io.hearsay.GapCause;
import io.hearsay.GapHandler;
import io.hearsay.Member;
import io.hearsay.MemberHandler;
import io.hearsay.MessageHandler;
import io.hearsay.MessageHeader;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.status.Amounts;
import org.agrona.DirectBuffer;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Prints messages, one a line: unchanged, or as JSON, or for a terminal, which gets safe text and the publisher's name.
 * Or raw, without line ends.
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

    /** Writes payloads as they are, and nothing in between. */
    static MessagePrinter raw(final PrintStream out, final PrintWriter err)
    {
        return new MessagePrinter(out, err, false, false, true);
    }

    @Override
    public void onMessage(final DirectBuffer payload, final int offset, final int length, final MessageHeader header)
    {
        if (bytes.length < length)
        {
            bytes = new byte[length];
        }

        payload.getBytes(offset, bytes, 0, length);
        if (isJson)
        {
            final String node = Amounts.nodeId(header.origin());
            final String text = new String(bytes, 0, length, UTF_8);
            if (header.isPointToPoint())
            {
                printJson("origin", node, "directed", plain(header.sequence()), "topic", header.topic(), "text", text);
            }
            else
            {
                printJson("origin", node, "sequence", header.sequence(), "topic", header.topic(), "text", text);
            }
            return;
        }
        if (isTerminal)
        {
            final Member member = header.member();
            final String name = member == null ? Amounts.nodeId(header.origin()) : member.name();
            out.print(SafeText.line(name) + ": " + SafeText.printable(new String(bytes, 0, length, UTF_8)));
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

    /** Messages to one node are counted by themselves, above those to everyone. */
    private static long plain(final long sequence)
    {
        return BatchFlyweight.isPointToPoint(sequence) ? sequence - BatchFlyweight.MAX_BROADCAST_SEQUENCE : sequence;
    }

    private void printJson(final Object... fields)
    {
        final byte[] line = (Json.object(fields) + "\n").getBytes(UTF_8);
        out.write(line, 0, line.length);
    }

    @Override
    public void onMember(final Member.Event event, final Member member)
    {
        final String change = switch (event)
        {
            case JOINED -> " joined" + (member.name().equals(member.address()) ? "" : " at " + member.address());
            case LEFT -> " left";
            case FAILED -> " is no longer heard";
            case UPDATED -> null;
        };
        if (change != null)
        {
            out.flush(); // its messages come before it is gone
            Terminal.report(err, member.name() + change);
        }
    }

    @Override
    public void onGap(final long origin, final long first, final long last, final GapCause cause)
    {
        if (!isJson)
        {
            out.flush(); // the messages before the gap
            final String publisher =
                Amounts.nodeId(origin) + (BatchFlyweight.isPointToPoint(first) ? " to this node" : "");
            Terminal.report(err, text(publisher, plain(first), plain(last), cause));
            return;
        }

        final String name = cause.name().toLowerCase(Locale.ROOT).replace('_', '-');
        switch (cause)
        {
            case JOURNAL_FULL, SLOW_CONSUMER -> printJson("gap", name, "count", last);
            case JOURNAL_REMOVED, JOURNAL_CORRUPT -> printJson("gap", name, "first", first, "last", last);
            case UNDELIVERABLE -> printJson("node", Amounts.nodeId(origin), "gap", name, "count", last);
            default -> printJson("origin", Amounts.nodeId(origin), "gap", name, "first", first, "last", last);
        }
    }

    private static String text(final String origin, final long first, final long last, final GapCause cause)
    {
        final boolean isOne = first == last;
        final String messages = (isOne ? "message " + first : "messages " + first + " to " + last) + " of " + origin;
        final String positions = "positions " + first + " to " + last + " of the journal are ";
        return switch (cause)
        {
            case DISCONNECTED, LISTENER_OVERFLOW -> "messages may be missing: " + cause.explanation();
            case LOST -> messages + " lost: no node holds " + (isOne ? "it" : "them");
            case ORDER -> messages + " skipped: the log was full of later ones";
            case JOURNAL_FULL -> (isOne ? "1 message is" : last + " messages are") +
                " missing in the journal: there was no room for " + (isOne ? "it" : "them");
            case JOURNAL_REMOVED -> positions + "no longer kept";
            case JOURNAL_CORRUPT -> positions + "corrupt and skipped";
            case SLOW_CONSUMER -> (isOne ? "1 message was" : last + " messages were") +
                " missed: they arrived faster than they were read here";
            case UNDELIVERABLE -> (isOne ? "1 message was" : last + " messages were") +
                " not delivered to " + origin + ": it is gone or does not respond";
            case INCOMPLETE -> "a long message of " + origin + " is incomplete: of its parts only some from " + first +
                " to " + last + " arrived";
            case UNKNOWN -> messages + " will not come";
        };
    }
}
