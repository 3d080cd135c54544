package io.hearsay.internal.dump;

import java.time.Instant;

import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.KeyFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.crypto.ClusterKey;
import org.agrona.DirectBuffer;

import static io.hearsay.internal.dump.DatagramDump.at;
import static io.hearsay.internal.dump.DatagramDump.id;
import static java.nio.ByteOrder.BIG_ENDIAN;

/** Dump of the records in a clear body, up to the first violation that PacketValidator would find. */
record BodyDump(DirectBuffer packet, AnnotatedHex hex, int end)
{
    private static final String[] KINDS = {"unknown", "offers", "asks", "gives", "returns", "has"};

    /** Dump the records of a packet of a known type; returns the violation, or null. */
    String dump(final byte type)
    {
        return switch (type)
        {
            case PacketFlyweight.PUSH_MESSAGE -> runs();
            case PacketFlyweight.PULL_RESPONSE ->
                left() == 0 ? at(hex.offset(), "a response has one run at least") : runs();
            case PacketFlyweight.PUSH_ACK -> to("acknowledges packets of ", AckFlyweight.TO_LENGTH, this::acks);
            case PacketFlyweight.PULL_REQUEST -> to("asks ", RangeFlyweight.TO_LENGTH, this::ranges);
            case PacketFlyweight.KEY_EXCHANGE -> keys();
            default -> ranges();
        };
    }

    private interface Records
    {
        String dump();
    }

    private int left()
    {
        return end - hex.offset();
    }

    private String cutOff(final String what, final int length)
    {
        return at(hex.offset(), what + ": " + length + " bytes expected, " + left() + " left");
    }

    private String to(final String verb, final int length, final Records records)
    {
        if (left() < length)
        {
            return cutOff("a node id", length);
        }

        hex.field(length, verb + "node " + id(packet.getLong(hex.offset(), BIG_ENDIAN)));
        return records.dump();
    }

    private String keys()
    {
        if (left() != KeyFlyweight.LENGTH)
        {
            return at(hex.offset(), "a key exchange has " + KeyFlyweight.LENGTH + " bytes");
        }

        final int offset = hex.offset();
        final int kind = KeyFlyweight.kind(packet, offset);
        hex.field(Integer.BYTES, "has key " + ClusterKey.format(KeyFlyweight.newestKey(packet, offset)));
        hex.field(Integer.BYTES, "of the receiver " + ClusterKey.format(KeyFlyweight.heldKey(packet, offset)));
        hex.field(Byte.BYTES, "kind " + kind + ", " + KINDS[kind > 0 && kind < KINDS.length ? kind : 0]);
        hex.field(KeyFlyweight.MESSAGE_LENGTH, "handshake");
        return kind > 0 && kind < KINDS.length ? null : at(offset + KeyFlyweight.KIND_OFFSET, "unknown kind");
    }

    private String runs()
    {
        String violation = null;
        for (int number = 1; left() > 0 && violation == null; number++)
        {
            violation = run(number);
        }

        return violation;
    }

    private String run(final int number)
    {
        if (left() < BatchFlyweight.HEADER_LENGTH)
        {
            return cutOff("the header of a run", BatchFlyweight.HEADER_LENGTH);
        }

        final int offset = hex.offset();
        final int count = BatchFlyweight.count(packet, offset);
        final long first = BatchFlyweight.firstSequence(packet, offset);
        hex.heading("run " + number);
        hex.field(Long.BYTES, "origin " + id(BatchFlyweight.origin(packet, offset)));
        hex.field(Long.BYTES, "first sequence " + first);
        hex.field(Byte.BYTES, "hops " + BatchFlyweight.hops(packet, offset));
        hex.field(Byte.BYTES, "flags");
        hex.field(
            BatchFlyweight.TOPIC_OFFSET - BatchFlyweight.PUBLISHED_OFFSET,
            "published " + Instant.ofEpochMilli(BatchFlyweight.publishedMs(packet, offset)));
        hex.field(Integer.BYTES, "topic " + BatchFlyweight.topic(packet, offset));
        hex.field(Short.BYTES, count == 1 ? "1 message" : count + " messages");
        if (!PacketValidator.areRunFlagsKnown(BatchFlyweight.flags(packet, offset)))
        {
            return at(offset + BatchFlyweight.FLAGS_OFFSET, DatagramDump.UNKNOWN_FLAG);
        }
        if (first < 1)
        {
            return at(offset + BatchFlyweight.FIRST_SEQUENCE_OFFSET, "sequences begin with 1");
        }
        if (count < 1 || first + count - 1 < first)
        {
            return at(offset + BatchFlyweight.COUNT_OFFSET,
                count < 1 ? "a run has one message at least" : "the last sequence would be beyond 2^63 - 1");
        }

        final String violation = messages(first, count);
        return violation == null && BatchFlyweight.hasAuthenticator(packet, offset) ? proof() : violation;
    }

    private String proof()
    {
        if (left() < BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH)
        {
            return cutOff("the length of the proof", BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH);
        }

        final int length = BatchFlyweight.authenticatorLength(packet, hex.offset());
        hex.field(BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH, "proof of " + length + " bytes");
        if (length > left())
        {
            return cutOff("the proof", length);
        }
        hex.field(length, "proof");
        return null;
    }

    private String messages(final long first, final int count)
    {
        String violation = null;
        for (int i = 0; i < count && violation == null; i++)
        {
            violation = message(first + i);
        }

        return violation;
    }

    private String message(final long sequence)
    {
        if (left() < BatchFlyweight.ENTRY_HEADER_LENGTH)
        {
            return cutOff("the length of message " + sequence, BatchFlyweight.ENTRY_HEADER_LENGTH);
        }

        final int offset = hex.offset();
        final int length = BatchFlyweight.entryLength(packet, offset);
        hex.field(
            BatchFlyweight.ENTRY_HEADER_LENGTH,
            "message " + sequence + ", " + length + (length == 1 ? " byte" : " bytes"));
        if (length > left())
        {
            return cutOff("message " + sequence, length);
        }
        if (length > BatchFlyweight.MAX_PAYLOAD_LENGTH)
        {
            return at(offset, "no payload is longer than " + BatchFlyweight.MAX_PAYLOAD_LENGTH + " bytes");
        }
        if (BatchFlyweight.isFragment(packet, offset))
        {
            return part(hex.offset(), length, sequence);
        }
        if (length > 0)
        {
            hex.payload(length);
        }

        return null;
    }

    private String part(final int offset, final int length, final long sequence)
    {
        if (!FragmentFlyweight.isValid(packet, offset, length, sequence))
        {
            return at(offset, "this is no part of a long message");
        }

        final int first = FragmentFlyweight.offsetInMessage(packet, offset);
        final int bytesLength = length - FragmentFlyweight.HEADER_LENGTH;
        hex.field(Integer.BYTES, "part of the message that begins at " +
            (sequence - FragmentFlyweight.distance(packet, offset)));
        hex.field(Integer.BYTES, "bytes " + first + " … " + (first + bytesLength - 1));
        hex.field(Integer.BYTES, "of " + FragmentFlyweight.messageLength(packet, offset));
        hex.payload(bytesLength);
        return null;
    }

    private String acks()
    {
        while (left() > 0)
        {
            if (left() < AckFlyweight.LENGTH)
            {
                return cutOff("an acknowledgement", AckFlyweight.LENGTH);
            }

            final int offset = hex.offset();
            final int newCount = AckFlyweight.newCount(packet, offset);
            hex.field(Long.BYTES, "packet " + Long.toUnsignedString(AckFlyweight.packetNumber(packet, offset)));
            hex.field(Short.BYTES, newCount == AckFlyweight.BACK_PRESSURE ? "no room" :
                newCount == AckFlyweight.PROBE ? "a probe" : newCount + " new");
        }

        return null;
    }

    private String ranges()
    {
        while (left() > 0)
        {
            if (left() < RangeFlyweight.LENGTH)
            {
                return cutOff("a range", RangeFlyweight.LENGTH);
            }

            final int offset = hex.offset();
            final long first = RangeFlyweight.first(packet, offset);
            final long last = RangeFlyweight.last(packet, offset);
            final boolean isTable = RangeFlyweight.isTable(packet, offset);
            hex.field(Long.BYTES, (isTable ? "table, digest " : "origin ") + id(RangeFlyweight.origin(packet, offset)));
            hex.field(Long.BYTES, isTable ? "from bucket " + bucket(first) : "from sequence " + first);
            hex.field(Long.BYTES, isTable ? "to bucket " + bucket(last) : "to sequence " + last);
            if (first < 1 || last < first)
            {
                return first < 1 ? at(offset + RangeFlyweight.FIRST_OFFSET, "sequences begin with 1") :
                    at(offset + RangeFlyweight.LAST_OFFSET, "the range ends before it begins");
            }
        }

        return null;
    }

    private static long bucket(final long sequence)
    {
        return sequence - RangeFlyweight.FIRST_BUCKET;
    }
}
