package io.hearsay.internal.crypto.cipher;

import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Seals and opens packets until HotSpot optimizes a cipher. It uses the processor's AES instructions only after
 * thousands of calls, and a full packet takes up to 50 times as long before that. Short packets are the cheapest calls.
 */
@NullMarked
public final class CipherWarmUp
{
    private static final int ROUNDS = 100;
    private static final int PACKETS_PER_ROUND = 100;
    private static final int MAX_AAD_LENGTH = 48;
    private static final int MAX_PACKET_LENGTH = 8_192;
    private static final int LONG_LENGTH = MAX_PACKET_LENGTH / 2;

    private CipherWarmUp()
    {
    }

    /**
     * Runs the warm-up with a key that protects nothing, and returns the number of rounds that it has completed.
     *
     * @param awaitTurn is called before each round, and returns false to end the warm-up.
     */
    public static int run(final Algorithm algorithm, final BooleanSupplier awaitTurn)
    {
        final CipherFactory factory = new CipherFactory(MAX_PACKET_LENGTH);
        final PacketCipher sealer = factory.newCipher(algorithm, false);
        final PacketCipher opener = factory.newCipher(algorithm, true);
        final UnsafeBuffer packet = new UnsafeBuffer(ByteBuffer.allocateDirect(MAX_PACKET_LENGTH));
        sealer.init(new byte[algorithm.keyLength()]);
        opener.init(new byte[algorithm.keyLength()]);

        int round = 0;
        for (long number = 1; round < ROUNDS && awaitTurn.getAsBoolean(); round++)
        {
            for (int i = 0; i < PACKETS_PER_ROUND; i++, number++)
            {
                // A branch that no length takes would be left out of the compiled code.
                final int length = i == 0 ? LONG_LENGTH + round : i - 1;
                final int aadLength = (round + i) % MAX_AAD_LENGTH;
                final int sealedLength = sealer.seal(0, number, packet, 0, aadLength, length);
                if (opener.open(0, number, packet, 0, aadLength, sealedLength) != length)
                {
                    throw new IllegalStateException(algorithm.label() + " cannot open a packet that it has sealed.");
                }
            }
        }

        return round;
    }
}
