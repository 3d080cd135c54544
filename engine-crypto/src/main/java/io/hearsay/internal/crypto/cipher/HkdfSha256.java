package io.hearsay.internal.crypto.cipher;

import java.util.Arrays;

/**
 * HKDF with SHA-256 (RFC 5869). The constructor performs the extract step. The expand step does not allocate.
 */
public final class HkdfSha256 implements AutoCloseable
{
    private static final int MAX_LENGTH = 255 * HmacSha256.LENGTH;

    private final HmacSha256 mac = new HmacSha256();

    /**
     * Performs HKDF's extract step, which computes the pseudorandom key from which all output keys are derived.
     *
     * @param keyMaterial the input key material, which the caller must zero.
     * @param salt the salt; an empty array is equivalent to 32 zero bytes.
     */
    public HkdfSha256(final byte[] keyMaterial, final byte[] salt)
    {
        mac.init(salt, 0, salt.length);
        final byte[] pseudoRandomKey = mac.compute(keyMaterial, 0, keyMaterial.length).clone();
        mac.init(pseudoRandomKey, 0, pseudoRandomKey.length);
        Arrays.fill(pseudoRandomKey, (byte)0);
    }

    /** Derives a key of {@code length} bytes for the context {@code info} and writes it to {@code target}. */
    public void expand(final byte[] info, final byte[] target, final int length)
    {
        if (length > MAX_LENGTH)
        {
            throw new IllegalArgumentException(
                "Cannot derive " + length + " bytes: the limit of HKDF-SHA-256 is " + MAX_LENGTH + ".");
        }

        int done = 0;
        for (int counter = 1; done < length; counter++)
        {
            mac.begin();
            if (done > 0)
            {
                mac.update(target, done - HmacSha256.LENGTH, HmacSha256.LENGTH);
            }
            mac.update(info, 0, info.length);
            mac.update((byte)counter);
            final int count = Math.min(HmacSha256.LENGTH, length - done);
            System.arraycopy(mac.end(), 0, target, done, count);
            done += count;
        }
        mac.wipeResult();
    }

    @Override
    public void close()
    {
        mac.wipe();
    }
}
