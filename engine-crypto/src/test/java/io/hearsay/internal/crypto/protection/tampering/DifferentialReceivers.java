package io.hearsay.internal.crypto.protection.tampering;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.GuardedDatagram;
import io.hearsay.internal.crypto.testing.TestProtection;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * Compares an attacked receiver with a control receiver. Both receive all genuine datagrams, but the control receives a
 * malicious datagram only if the attacked receiver accepted it. Their results must stay identical, which shows that
 * rejected datagrams change no state.
 */
final class DifferentialReceivers implements AutoCloseable
{
    static final int MAX_SENDERS = 16;

    private static final long START_NS = Long.MAX_VALUE - 5_000_000_000L;
    private static final int[] PREFIXES = {0, 3, 8, 61};

    private final GuardedDatagram hostile;
    private final GuardedDatagram genuine;
    private final PacketProtection attacked;
    private final PacketProtection control;
    private long elapsedUs;
    private int count;

    DifferentialReceivers(final Algorithm algorithm)
    {
        this(algorithm, new GuardedDatagram(), new GuardedDatagram());
    }

    /** Creates the receivers with existing datagram buffers, to avoid allocating off-heap memory per fuzzer input. */
    DifferentialReceivers(final Algorithm algorithm, final GuardedDatagram hostile, final GuardedDatagram genuine)
    {
        this.hostile = hostile;
        this.genuine = genuine;
        final Settings settings = new Settings().set(EngineOption.MAX_SENDERS, MAX_SENDERS);
        attacked = TestProtection.acceptingAll(algorithm, TestProtection.KEY, settings);
        control = TestProtection.acceptingAll(algorithm, TestProtection.KEY, settings);
        advance(0);
    }

    /** Returns the simulated time in microseconds since the Unix epoch. */
    long nowUs()
    {
        return TestProtection.NOW_US + elapsedUs;
    }

    void advance(final long us)
    {
        elapsedUs += us;
        attacked.onCycle(START_NS + elapsedUs * 1_000, nowUs());
        control.onCycle(START_NS + elapsedUs * 1_000, nowUs());
    }

    /** Submits a malicious datagram and returns the attacked receiver's result. */
    int receiveHostile(final byte[] datagram, final boolean discovered)
    {
        final int result = hostile.open(attacked, datagram, PREFIXES[count++ % PREFIXES.length], discovered);
        if (result >= 0)
        {
            advance(0);
            assertEquals(result, genuine.open(control, datagram, 0, discovered), "accepted by only one receiver");
            assertArrayEquals(genuine.body(result), hostile.body(result));
            assertBodyIsReadable(datagram[PacketFlyweight.TYPE_OFFSET], hostile.body(result));
            assertEquals(PacketProtection.REPLAYED, hostile.open(attacked, datagram, 0, discovered), "accepted twice");
        }
        return result;
    }

    /**
     * Submits a genuine datagram to both receivers and returns their common result. Starts a new duty cycle first,
     * because malicious datagrams may have exhausted the key derivation budget.
     */
    int receiveGenuine(final byte[] datagram)
    {
        advance(0);
        final int result = hostile.open(attacked, datagram, 0, true);
        assertEquals(genuine.open(control, datagram, 0, true), result, "a rejected datagram changed state");
        if (result >= 0)
        {
            assertArrayEquals(genuine.body(result), hostile.body(result));
            assertEquals(PacketProtection.REPLAYED, hostile.open(attacked, datagram, 0, true), "accepted twice");
            assertEquals(PacketProtection.REPLAYED, genuine.open(control, datagram, 0, true), "accepted twice");
        }
        return result;
    }

    /** Returns the decrypted body of the last datagram that both receivers accepted. */
    byte[] lastBody(final int length)
    {
        return genuine.body(length);
    }

    @Override
    public void close()
    {
        attacked.close();
        control.close();
    }

    /** Asserts that a body that passes validation can be parsed exactly to its end. */
    private static void assertBodyIsReadable(final byte type, final byte[] bytes)
    {
        final UnsafeBuffer body = new UnsafeBuffer(bytes);
        final boolean isValid = PacketValidator.isBodyValid(type, body, 0, bytes.length);
        if (isValid)
        {
            assertEquals(bytes.length, BodyReader.read(type, body));
        }
        else
        {
            assertFalse(bytes.length == 0 && type == PacketFlyweight.PUSH_MESSAGE, "a probe is valid");
        }
    }
}
