package io.hearsay.internal.crypto.protection.tampering;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.GuardedDatagram;
import io.hearsay.internal.crypto.testing.TestProtection;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * Checks the invariants of packet protection for one fuzzer input, using new receivers each time.
 */
final class OpenCheck
{
    private static final byte[] BODY = new byte[100];
    private static final Map<Algorithm, List<byte[]>> GENUINE = new EnumMap<>(Algorithm.class);

    private static final GuardedDatagram HOSTILE = new GuardedDatagram();
    private static final GuardedDatagram COPY = new GuardedDatagram();

    private OpenCheck()
    {
    }

    /**
     * Checks one input.
     *
     * @param bytes the input in the format of {@link FuzzInput}.
     * @return the decrypted body length, or a negative rejection reason.
     */
    static int check(final byte[] bytes)
    {
        final FuzzInput input = new FuzzInput(bytes);
        final List<byte[]> genuine = GENUINE.computeIfAbsent(input.algorithm(), OpenCheck::genuine);
        try (DifferentialReceivers receivers = new DifferentialReceivers(input.algorithm(), HOSTILE, COPY))
        {
            if (input.has(FuzzInput.KNOWN_SENDER))
            {
                assertEquals(BODY.length, receivers.receiveGenuine(genuine.get(0)));
            }

            final byte[] datagram = input.datagram();
            final int result = receivers.receiveHostile(datagram, input.has(FuzzInput.DISCOVERED));
            assertFalse(result >= 0 && input.isForgery(), "a forgery was accepted");
            if (result >= 0 && input.algorithm().isKeyed())
            {
                assertArrayEquals(
                    sealedAgain(datagram, receivers.lastBody(result)), datagram,
                    "the accepted datagram is not authentic");
            }

            for (final byte[] next : genuine)
            {
                receivers.receiveGenuine(next);
            }

            return result;
        }
    }

    /**
     * Encrypts the body again with the same header. Encryption is deterministic, so an authentic datagram must match.
     */
    private static byte[] sealedAgain(final byte[] datagram, final byte[] body)
    {
        final ByteBuffer header = ByteBuffer.wrap(datagram);
        final Algorithm algorithm = Arrays.stream(Algorithm.values())
            .filter((known) -> known.number() == datagram[PacketFlyweight.ALGORITHM_OFFSET]).findFirst().orElseThrow();
        return TestProtection.seal(
            algorithm,
            TestProtection.KEY,
            datagram[PacketFlyweight.TYPE_OFFSET],
            header.getLong(PacketFlyweight.SENDER_OFFSET),
            header.getLong(PacketFlyweight.PACKET_NUMBER_OFFSET),
            header.getLong(PacketFlyweight.SENT_AT_OFFSET),
            body);
    }

    /** Returns two genuine datagrams from one sender and a third from another sender. */
    private static List<byte[]> genuine(final Algorithm algorithm)
    {
        final byte push = PacketFlyweight.PUSH_MESSAGE;
        final long nowUs = TestProtection.NOW_US;
        return List.of(
            TestProtection.seal(
                algorithm, TestProtection.KEY, push, FuzzInput.SENDER, FuzzInput.FIRST_NUMBER, nowUs, BODY),
            TestProtection.seal(
                algorithm, TestProtection.KEY, push, FuzzInput.SENDER, FuzzInput.FIRST_NUMBER + 1, nowUs, BODY),
            TestProtection.seal(algorithm, TestProtection.KEY, push, FuzzInput.SENDER + 1, 7, nowUs, BODY));
    }
}
