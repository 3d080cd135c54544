package io.hearsay.internal.simnet;

import java.io.Flushable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;

import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a human-readable log of a simulation, with one line per event. The body of an unencrypted datagram is decoded
 * when the datagram is sent. The same seed always produces the same output.
 * <pre>
 *    300.000000 ms  node      10.0.0.0:7400 client 1 offers 5 bytes on topic 0
 *    300.000000 ms  sent      10.0.0.0:7400 &gt; 10.0.0.1:7400 push #7 of 7a31 batch 7a31/1-3 topic 0 hops 1
 *    300.052114 ms  arrived   10.0.0.0:7400 &gt; 10.0.0.1:7400 push #7 of 7a31
 *    300.552114 ms  sent      10.0.0.1:7400 &gt; 10.0.0.0:7400 ack #4 of 9c02 to 7a31, #7 up to 3 window 65536
 *    300.552114 ms  sent      10.0.0.1:7400 &gt; 10.0.0.2:7400 sync #5 of 9c02 advertises 7a31/1-3
 * </pre>
 * Node IDs are hexadecimal, and packet numbers start with #.
 */
public final class SimulatedTrace
{
    /** Algorithm ID of unencrypted test packets, the only packets whose bodies the trace can decode. */
    public static final byte CLEARTEXT_ALGORITHM = 0;

    /** Length in bytes of the checksum that replaces the authentication tag in an unencrypted test packet. */
    public static final int CLEARTEXT_CHECKSUM_LENGTH = Long.BYTES;

    private static final int MAX_RECORDS = 64;

    private final Appendable out;
    private final StringBuilder line = new StringBuilder(256);
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);

    /** Creates a trace that writes to {@code out}. A write error fails the simulation. */
    public SimulatedTrace(final Appendable out)
    {
        this.out = out;
    }

    /** Flushes the trace output if it is buffered. */
    public void flush()
    {
        try
        {
            if (out instanceof Flushable)
            {
                ((Flushable)out).flush();
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Logs an event of the node at an address, such as a crash or a delivery to a client. */
    public void onEvent(final long nowNs, final String address, final String text)
    {
        begin(nowNs, "node").append(address).append(' ').append(text);
        end();
    }

    void onDatagram(
        final long nowNs, final NetworkEvent event, final String from, final String to, final byte[] packet)
    {
        begin(nowNs, event.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        line.append(from).append(" > ").append(to).append(' ');
        view.wrap(packet);
        if (PacketValidator.isHeaderValid(view, 0, packet.length))
        {
            final byte type = PacketFlyweight.type(view, 0);
            line.append(name(type)).append(" #").append(PacketFlyweight.packetNumber(view, 0)).append(" of ");
            hex(PacketFlyweight.sender(view, 0));
            if (event == NetworkEvent.SENT)
            {
                describeBody(type, packet.length - CLEARTEXT_CHECKSUM_LENGTH - PacketFlyweight.padding(view, 0));
            }
        }
        else
        {
            line.append(packet.length).append(" malformed bytes");
        }
        end();
    }

    private void describeBody(final byte type, final int end)
    {
        final int body = PacketFlyweight.firstBatch(view, 0);
        if (PacketFlyweight.algorithm(view, 0) != CLEARTEXT_ALGORITHM || end < body ||
            !PacketValidator.isBodyValid(type, view, body, end - body))
        {
            line.append(", ").append(view.capacity()).append(" bytes sealed");
            return;
        }

        switch (type)
        {
            case PacketFlyweight.PUSH_MESSAGE:
            case PacketFlyweight.PULL_RESPONSE:
                describeBatches(body, end);
                break;

            case PacketFlyweight.PUSH_ACK:
                describeAck(body, end);
                break;

            case PacketFlyweight.PULL_SYNC:
                line.append(" advertises");
                describeStatuses(body, end);
                break;

            case PacketFlyweight.KEY_EXCHANGE:
                break;

            default:
                line.append(" to ");
                hex(RangeFlyweight.origin(view, body));
                line.append(" requests");
                describeRanges(body + RangeFlyweight.TO_LENGTH, end);
                break;
        }
    }

    private void describeBatches(final int body, final int end)
    {
        if (body == end)
        {
            line.append(" probe");
        }

        int records = 0;
        for (int at = body; at < end; at = PacketValidator.endOfBatch(view, at, end))
        {
            if (records++ < MAX_RECORDS)
            {
                final long first = BatchFlyweight.firstSequence(view, at);
                line.append(records == 1 ? " batch" : ", batch");
                range(BatchFlyweight.origin(view, at), first, first + BatchFlyweight.count(view, at) - 1);
                line.append(" topic ").append(BatchFlyweight.topic(view, at));
                line.append(" hops ").append(BatchFlyweight.hops(view, at));
            }
        }
        appendOmittedCount(records);
    }

    private void describeRanges(final int body, final int end)
    {
        int records = 0;
        for (int at = body; at < end; at += RangeFlyweight.LENGTH)
        {
            if (records++ < MAX_RECORDS)
            {
                range(RangeFlyweight.origin(view, at), RangeFlyweight.first(view, at), RangeFlyweight.last(view, at));
            }
        }
        appendOmittedCount(records);
    }

    private void describeStatuses(final int body, final int end)
    {
        final int statuses = StatusFlyweight.firstStatus(view, body);
        describeRanges(body + StatusFlyweight.DIGEST_COUNT_LENGTH, statuses);
        for (int at = statuses; at < end; at += StatusFlyweight.LENGTH)
        {
            range(StatusFlyweight.origin(view, at), StatusFlyweight.first(view, at), StatusFlyweight.highest(view, at));
            if (StatusFlyweight.start(view, at) != StatusFlyweight.NO_START)
            {
                line.append(" start ").append(StatusFlyweight.start(view, at));
            }
        }
    }

    private void describeAck(final int body, final int end)
    {
        line.append(" to ");
        hex(AckFlyweight.to(view, body));
        line.append(", #").append(AckFlyweight.packetNumber(view, body));
        if (end - body == AckFlyweight.PROBE_LENGTH)
        {
            line.append(" alive");
        }
        else
        {
            line.append(" up to ").append(AckFlyweight.contiguous(view, body + AckFlyweight.BROADCAST_OFFSET));
            line.append(" window ").append(AckFlyweight.pushWindow(view, body));
        }
    }

    private void range(final long origin, final long first, final long last)
    {
        line.append(' ');
        hex(origin);
        line.append('/').append(first).append('-').append(last);
    }

    private void appendOmittedCount(final int records)
    {
        if (records > MAX_RECORDS)
        {
            line.append(" and ").append(records - MAX_RECORDS).append(" more");
        }
    }

    private void hex(final long id)
    {
        line.append(Long.toHexString(id));
    }

    private StringBuilder begin(final long nowNs, final String text)
    {
        line.setLength(0);
        final String fraction = Long.toString(1_000_000 + nowNs % 1_000_000);
        final String whole = Long.toString(nowNs / 1_000_000);
        pad(7 - whole.length()).append(whole).append('.').append(fraction, 1, 7).append(" ms  ").append(text);
        return pad(10 - text.length());
    }

    private StringBuilder pad(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            line.append(' ');
        }

        return line;
    }

    private void end()
    {
        try
        {
            out.append(line).append('\n');
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static String name(final byte type)
    {
        switch (type)
        {
            case PacketFlyweight.PUSH_MESSAGE:
                return "push";

            case PacketFlyweight.PUSH_ACK:
                return "ack";

            case PacketFlyweight.PULL_SYNC:
                return "sync";

            case PacketFlyweight.PULL_REQUEST:
                return "request";

            case PacketFlyweight.KEY_EXCHANGE:
                return "keys";

            default:
                return "response";
        }
    }
}
