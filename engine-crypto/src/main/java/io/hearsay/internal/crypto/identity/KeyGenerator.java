package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.crypto.cipher.Sha256;
import org.agrona.concurrent.EpochClock;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/** Generates secret keys. Thread-safe if the random generator is. */
record KeyGenerator(RandomGenerator random, EpochClock clock)
{
    private static final int KEY_LENGTH = 32;

    /** Mixes the time into a key, because VMs that are restored from one snapshot may share their random numbers. */
    byte[] next()
    {
        final byte[] seed = new byte[KEY_LENGTH + Long.BYTES];
        random.nextBytes(seed);
        ByteBuffer.wrap(seed).putLong(clock.time());
        final byte[] key = Sha256.digest("hearsay random key", seed);
        Arrays.fill(seed, (byte)0);

        return key;
    }
}
