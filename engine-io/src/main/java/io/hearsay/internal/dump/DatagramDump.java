package io.hearsay.internal.dump;

import static io.hearsay.internal.core.wire.PacketFlyweight.BODY_OFFSET;
import static io.hearsay.internal.core.wire.PacketFlyweight.LABEL_LENGTH;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.crypto.Algorithm;
import io.hearsay.internal.crypto.ClusterKey;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Dump of a datagram: label, header, and the records of the body if it is not encrypted. Needs no key. */
public final class DatagramDump
{
    static final String UNKNOWN_FLAG = "a flag of a newer release, which must not be ignored";

    private static final int TAG_LENGTH = 16;
    private static final String[] TYPES =
        {"unknown", "PushMessage", "PushAck", "PullSync", "PullRequest", "PullResponse", "KeyExchange"};

    private final DirectBuffer packet;
    private final AnnotatedHex hex;
    /** Up to the end of the tag. */
    private final int length;
    private String violation;

    private DatagramDump(final DirectBuffer packet)
    {
        this.packet = packet;
        hex = new AnnotatedHex(packet);
        final int end = packet.capacity();
        final int codesLength = end < BODY_OFFSET ? 0 : PacketFlyweight.macsLength(packet, 0, end);
        length = Math.max(end - codesLength, Math.min(end, BODY_OFFSET));
        violation = dump();
    }

    public static DatagramDump of(final byte[] content)
    {
        return new DatagramDump(new UnsafeBuffer(CapturedBytes.of(content)));
    }

    /** Lines of at most 80 columns. */
    public String text()
    {
        return hex.text();
    }

    /** First violation of the format, or null. */
    public String violation()
    {
        return violation;
    }

    static String at(final int offset, final String what)
    {
        return "offset 0x" + String.format("%04x", offset) + ": " + what;
    }

    static String id(final long nodeId)
    {
        return String.format("%016x", nodeId);
    }

    private String dump()
    {
        if (length < BODY_OFFSET)
        {
            if (length > 0)
            {
                hex.field(length, "cut off");
            }
            return at(length, "it ends here, but label and header alone have " + BODY_OFFSET + " bytes");
        }

        label();
        header();
        final String wrong = headerViolation();
        if (wrong != null)
        {
            rest(packet.capacity(), "not decoded");
            return wrong;
        }

        final String wrongBody =
            PacketFlyweight.algorithm(packet, 0) == Algorithm.NONE.number() ? clearBody() : sealedBody();
        if (length < packet.capacity())
        {
            hex.heading("codes, and their number");
            rest(packet.capacity(), "show each receiver who sent it");
        }
        return wrongBody;
    }

    private void label()
    {
        final int type = PacketFlyweight.type(packet, 0);
        hex.heading("label");
        hex.field(Byte.BYTES, "type " + type + ", " + TYPES[type > 0 && type < TYPES.length ? type : 0]);
        final Algorithm algorithm = algorithm();
        hex.field(Byte.BYTES, "algorithm " + (PacketFlyweight.algorithm(packet, 0) & 0xFF) + ", " +
            (algorithm == null ? "unknown" : algorithm.label()));
        hex.field(Integer.BYTES,
            "size " + Integer.toUnsignedString(PacketFlyweight.size(packet, 0)) + ", what follows the label");
    }

    private void header()
    {
        hex.heading("header");
        hex.field(Byte.BYTES, "version " + (PacketFlyweight.version(packet, 0) & 0xFF));
        hex.field(Byte.BYTES, "flags");
        hex.field(Short.BYTES, "padding, " + PacketFlyweight.padding(packet, 0) + " bytes");
        hex.field(Integer.BYTES, "key id " + ClusterKey.format(PacketFlyweight.keyId(packet, 0)));
        hex.field(Long.BYTES, "sender " + id(PacketFlyweight.sender(packet, 0)));
        hex.field(Long.BYTES, "packet number " + Long.toUnsignedString(PacketFlyweight.packetNumber(packet, 0)));
        hex.field(Long.BYTES, "sent " + time(PacketFlyweight.sentAtUs(packet, 0)));
    }

    private static String time(final long timeUs)
    {
        return Instant.EPOCH.plus(timeUs, ChronoUnit.MICROS).toString();
    }

    private Algorithm algorithm()
    {
        for (final Algorithm algorithm : Algorithm.values())
        {
            if (algorithm.number() == PacketFlyweight.algorithm(packet, 0))
            {
                return algorithm;
            }
        }

        return null;
    }

    private String headerViolation()
    {
        final CounterDescriptor cause = PacketValidator.checkHeader(packet, 0, packet.capacity());
        if (cause == CounterDescriptor.MALFORMED_LENGTH)
        {
            return length > PacketFlyweight.MAX_PACKET_LENGTH ?
                at(PacketFlyweight.MAX_PACKET_LENGTH, "no datagram is longer than this, it has " + length + " bytes") :
                at(PacketFlyweight.SIZE_OFFSET, "the size says " +
                    Integer.toUnsignedString(PacketFlyweight.size(packet, 0)) + ", but " + (length - LABEL_LENGTH) +
                    " bytes follow the label");
        }
        if (cause == CounterDescriptor.MALFORMED_VERSION)
        {
            return at(PacketFlyweight.VERSION_OFFSET, "unknown version");
        }
        if (cause != null)
        {
            return at(PacketFlyweight.TYPE_OFFSET, "unknown type");
        }

        if (!PacketValidator.arePacketFlagsKnown(PacketFlyweight.flags(packet, 0)))
        {
            return at(PacketFlyweight.FLAGS_OFFSET, UNKNOWN_FLAG);
        }

        return algorithm() == null ? at(PacketFlyweight.ALGORITHM_OFFSET, "unknown algorithm") : null;
    }

    private String clearBody()
    {
        final int paddingLength = PacketFlyweight.padding(packet, 0);
        final int bodyLength = length - BODY_OFFSET - paddingLength;
        if (bodyLength < 0)
        {
            rest(length, "not decoded");
            return at(PacketFlyweight.PADDING_OFFSET, "the padding is longer than the body");
        }

        final byte type = PacketFlyweight.type(packet, 0);
        final boolean isProbe = bodyLength == 0 && type == PacketFlyweight.PUSH_MESSAGE;
        hex.heading("body, " + (isProbe ? "empty: a probe" : bodyLength + " bytes in clear text"));
        final String wrong = new BodyDump(packet, hex, BODY_OFFSET + bodyLength).dump(type);
        rest(length, wrong == null ? "padding" : "not decoded");
        final boolean isValid = PacketValidator.isBodyValid(type, packet, BODY_OFFSET, bodyLength);
        return wrong == null && !isValid ? at(BODY_OFFSET, "the body violates the format") : wrong;
    }

    private String sealedBody()
    {
        final int sealedLength = length - BODY_OFFSET;
        if (sealedLength < TAG_LENGTH)
        {
            rest(length, "too short for a tag");
            return at(BODY_OFFSET, "no room for a tag of " + TAG_LENGTH + " bytes");
        }

        hex.heading("body, " + (sealedLength - TAG_LENGTH) + " bytes encrypted");
        if (sealedLength > TAG_LENGTH)
        {
            hex.field(sealedLength - TAG_LENGTH, "ciphertext");
        }
        hex.heading("tag");
        hex.field(TAG_LENGTH, "authenticates all bytes before it");
        return null;
    }

    private void rest(final int end, final String comment)
    {
        if (end > hex.offset())
        {
            hex.field(end - hex.offset(), comment);
        }
    }
}
