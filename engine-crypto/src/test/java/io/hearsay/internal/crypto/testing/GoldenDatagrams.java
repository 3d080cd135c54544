package io.hearsay.internal.crypto.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.crypto.cipher.Algorithm;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Generates and parses the golden datagram file, which contains test vectors for other implementations. The vectors are
 * computed by {@link ReferenceDatagram}. Run {@link #main} to regenerate the file after a wire format change.
 */
public final class GoldenDatagrams
{
    public static final String CLUSTER_NAME = "golden";
    private static final String RESOURCE = "/io/hearsay/internal/crypto/golden/datagrams-1.txt";
    private static final long SENDER = 0xfedc_ba98_7654_3210L;
    private static final long RECEIVER = 0x0123_4567_89ab_cdefL;
    private static final long SENT_AT_US = 1_700_000_000_000_000L;
    private static final long[] PACKET_NUMBERS = {0, 1, 0xffff_ffffL, 0x1_0000_0000L};
    private static final int PUSH_MESSAGE = 1;
    private static final int PUSH_ACK = 2;
    private static final int PULL_SYNC = 3;
    private static final int FRAGMENT_HEADER_LENGTH = 12;
    private static final int FRAGMENT_LENGTH = 640;
    private static final int BATCH_HEADER_LENGTH = 32;
    private static final int BATCH_FLAGS_OFFSET = 17;

    private GoldenDatagrams()
    {
    }

    /**
     * Writes the golden datagram file.
     *
     * @param args the output path.
     * @throws IOException if the file cannot be written.
     */
    public static void main(final String[] args) throws IOException
    {
        Files.writeString(Path.of(args[0]), text(), US_ASCII);
    }

    /** Generates the expected contents of the golden file. */
    public static String text()
    {
        final StringBuilder text = new StringBuilder("# Golden datagrams, wire format version 1; see README.md.\n");
        for (final Algorithm algorithm : Algorithm.values())
        {
            for (final long packetNumber : PACKET_NUMBERS)
            {
                append(text, algorithm, packetNumber, PUSH_MESSAGE, 0, new byte[0]);
                append(text, algorithm, packetNumber, PUSH_MESSAGE, 0, message(0));
                append(text, algorithm, packetNumber, PUSH_ACK, 0, cumulativeAck());
                append(text, algorithm, packetNumber, PULL_SYNC, 0, sync());
            }
            append(text, algorithm, 2, PUSH_MESSAGE, 0, fragments());
            append(text, algorithm, 3, PUSH_MESSAGE, 0x0e, message(0x0f));
            append(text, algorithm, 4, PUSH_MESSAGE, 0x40, message(0));
            append(text, algorithm, 5, PUSH_MESSAGE, 0, message(0x20));
        }
        return text.toString();
    }

    /** Returns the contents of the checked-in golden file. */
    public static String resource()
    {
        try (InputStream in = GoldenDatagrams.class.getResourceAsStream(RESOURCE))
        {
            return new String(in.readAllBytes(), US_ASCII);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Returns the golden records of one algorithm, each as a map from field name to value. */
    public static List<Map<String, String>> records(final Algorithm algorithm)
    {
        final List<Map<String, String>> records = new ArrayList<>();
        Map<String, String> current = new HashMap<>();
        final List<String> lines = new ArrayList<>(Arrays.asList(resource().split("\n")));
        lines.add("");
        for (final String line : lines)
        {
            if (line.isEmpty())
            {
                if (algorithm.label().equals(current.get("name")))
                {
                    records.add(current);
                }
                current = new HashMap<>();
            }
            else if (!line.startsWith("#"))
            {
                final int space = line.indexOf(' ');
                current.put(space < 0 ? line : line.substring(0, space), space < 0 ? "" : line.substring(space + 1));
            }
        }
        return records;
    }

    private static void append(
        final StringBuilder text,
        final Algorithm algorithm,
        final long packetNumber,
        final int type,
        final int flags,
        final byte[] body)
    {
        final boolean isKeyed = algorithm.isKeyed();
        final byte[] secret = isKeyed ? clusterKey() : CLUSTER_NAME.getBytes(UTF_8);
        final ReferenceDatagram reference =
            new ReferenceDatagram(algorithm.number(), secret, SENDER, packetNumber);
        final byte[] datagram = reference.seal(type, flags, SENDER, packetNumber, SENT_AT_US, body);
        text.append('\n');
        line(text, "algorithm", Integer.toString(reference.algorithm));
        line(text, "name", algorithm.label());
        line(text, isKeyed ? "clusterKey" : "clusterName", Hex.text(secret));
        line(text, "sender", Hex.text(number(SENDER)));
        line(text, "packetNumber", Hex.text(number(packetNumber)));
        line(text, "sentAt", Hex.text(number(SENT_AT_US)));
        line(text, "type", Integer.toString(type));
        line(text, "flags", Hex.text(new byte[]{(byte)flags}));
        line(text, "body", Hex.text(body));
        line(text, "keyId", Hex.text(reference.keyId));
        if (isKeyed)
        {
            line(text, "info", Hex.text(reference.info));
            line(text, "packetKey", Hex.text(reference.packetKey));
            line(text, "nonce", Hex.text(reference.nonce));
        }
        if (reference.iv.length > 0)
        {
            line(text, "vector", Hex.text(reference.iv));
        }
        line(text, "header", Hex.text(Arrays.copyOf(datagram, ReferenceDatagram.BODY_OFFSET)));
        line(text, "datagram", Hex.text(datagram));
        if (flags == 0x40 || type == PUSH_MESSAGE && body.length > 0 && body[BATCH_FLAGS_OFFSET] == 0x20)
        {
            line(text, "dropped", "");
        }
    }

    private static void line(final StringBuilder text, final String name, final String value)
    {
        text.append(name).append(value.isEmpty() ? "" : " ").append(value).append('\n');
    }

    /** Returns a batch that contains the sender's first message, on topic 7. */
    private static byte[] message(final int flags)
    {
        final byte[] payload = "Hearsay".getBytes(US_ASCII);
        return ByteBuffer.allocate(BATCH_HEADER_LENGTH + payload.length)
            .putLong(SENDER)
            .putLong(1)
            .putLong(1L << 56 | (long)flags << 48 | SENT_AT_US / 1_000)
            .putInt(7)
            .putShort((short)1)
            .putShort((short)payload.length)
            .put(payload)
            .array();
    }

    /** Returns two batches with the first two fragments of a 1,900-byte message, at sequence numbers 1 and 3. */
    private static byte[] fragments()
    {
        final ByteBuffer body =
            ByteBuffer.allocate(2 * (BATCH_HEADER_LENGTH + FRAGMENT_HEADER_LENGTH + FRAGMENT_LENGTH));
        for (int i = 0; i < 2; i++)
        {
            body.putLong(SENDER)
                .putLong(1 + 2 * i)
                .putLong(1L << 56 | SENT_AT_US / 1_000)
                .putInt(7)
                .putShort((short)1)
                .putShort((short)(0x8000 | FRAGMENT_HEADER_LENGTH + FRAGMENT_LENGTH))
                .putInt(2 * i)
                .putInt(i * FRAGMENT_LENGTH)
                .putInt(1_900)
                .put(TestPacket.body(FRAGMENT_LENGTH));
        }
        return body.array();
    }

    /** Returns the body of a cumulative ACK, which is exactly four AES blocks long. */
    private static byte[] cumulativeAck()
    {
        return ByteBuffer.allocate(64)
            .putLong(RECEIVER).putLong(9)
            .putInt(1_407).putInt(250).putInt(131_072).putInt(65_536)
            .putLong(40).putLong(20)
            .putLong(3).putLong(0)
            .array();
    }

    /** Returns a PullSync body with no table digests and two stream statuses, of which the first assigns a start. */
    private static byte[] sync()
    {
        return ByteBuffer.allocate(81)
            .put((byte)0)
            .putLong(SENDER).putLong(5).putLong(10).putLong(4).putInt(60_000).putInt(15)
            .putLong(RECEIVER).putLong(21).putLong(40).putLong(-1).putInt(90_000).putInt(2_000)
            .array();
    }

    private static byte[] clusterKey()
    {
        final byte[] key = new byte[32];
        for (int i = 0; i < key.length; i++)
        {
            key[i] = (byte)i;
        }
        return key;
    }

    private static byte[] number(final long value)
    {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
}
