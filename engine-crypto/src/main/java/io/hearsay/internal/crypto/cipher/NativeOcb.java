package io.hearsay.internal.crypto.cipher;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Seals or opens packets with the AES-256-OCB of {@link Libcrypto}. All ciphers of a factory share one context for each
 * direction, so native memory does not grow with the number of peers. The result is written to a scratch buffer, and
 * reaches the packet only if the operation has succeeded.
 */
final class NativeOcb
{
    /** The result if libcrypto has failed or has rejected the packet, which is then unchanged. */
    static final int FAILED = -1;

    private static final int GET_TAG = 0x10;
    private static final int SET_TAG = 0x11;
    private static final int KEY_LENGTH = 32;

    private static final int NONCE_OFFSET = 0;
    private static final int WRITTEN_OFFSET = 16;
    private static final int KEY_OFFSET = 32;
    private static final int OUTPUT_OFFSET = KEY_OFFSET + KEY_LENGTH;

    private final UnsafeBuffer scratch;
    private final boolean opens;
    private long context;

    /** The array whose key the context has, or null. */
    private byte[] currentKey;

    NativeOcb(final int maxPacketLength, final boolean opens)
    {
        scratch = new UnsafeBuffer(ByteBuffer.allocateDirect(OUTPUT_OFFSET + maxPacketLength + OcbCipher.TAG_LENGTH));
        this.opens = opens;
    }

    /**
     * Works like {@link PacketCipher#seal} or {@link PacketCipher#open} for a packet in direct memory.
     *
     * @param key the key, which must be {@linkplain #erase erased} before it changes.
     * @return the new length of the body, or {@link #FAILED}.
     */
    int transform(
        final byte[] key,
        final int nonceHigh,
        final long nonceLow,
        final MutableDirectBuffer packet,
        final int offset,
        final int aadLength,
        final int length)
    {
        final int textLength = opens ? length - OcbCipher.TAG_LENGTH : length;
        final int resultLength = opens ? textLength : textLength + OcbCipher.TAG_LENGTH;
        // Native code does not check bounds, and Agrona's checks can be disabled.
        if (packet.byteArray() != null || (offset | aadLength | textLength) < 0 ||
            (long)offset + aadLength + textLength + OcbCipher.TAG_LENGTH > packet.capacity() ||
            textLength > scratch.capacity() - OUTPUT_OFFSET - OcbCipher.TAG_LENGTH)
        {
            return FAILED;
        }

        scratch.putInt(NONCE_OFFSET, nonceHigh, ByteOrder.BIG_ENDIAN);
        scratch.putLong(NONCE_OFFSET + Integer.BYTES, nonceLow, ByteOrder.BIG_ENDIAN);
        try
        {
            if (!(key == currentKey || setKey(key)) || !run(packet.addressOffset() + offset, aadLength, textLength))
            {
                scratch.setMemory(OUTPUT_OFFSET, resultLength, (byte)0);
                return FAILED;
            }
        }
        catch (final Error ex)
        {
            throw ex;
        }
        catch (final Throwable ex)
        {
            throw new IllegalStateException("A call to libcrypto has failed. Start without native access.", ex);
        }
        finally
        {
            Reference.reachabilityFence(packet);
        }

        packet.putBytes(offset + aadLength, scratch, OUTPUT_OFFSET, resultLength);
        return resultLength;
    }

    private boolean setKey(final byte[] key) throws Throwable
    {
        final long cipher = context == 0 ? (long)Libcrypto.AES_256_OCB.invokeExact() : 0;
        if (context == 0)
        {
            context = (long)Libcrypto.NEW_CONTEXT.invokeExact();
        }
        scratch.putBytes(KEY_OFFSET, key, 0, KEY_LENGTH);
        final boolean isSet = context != 0 && 1 ==
            (int)Libcrypto.SELECT.invokeExact(context, cipher, 0L, address(KEY_OFFSET), 0L, opens ? 0 : 1);
        scratch.setMemory(KEY_OFFSET, KEY_LENGTH, (byte)0);
        currentKey = key;
        if (!isSet)
        {
            wipe();
        }
        return isSet;
    }

    private boolean run(final long packet, final int aadLength, final int length) throws Throwable
    {
        final long body = packet + aadLength;
        final long output = address(OUTPUT_OFFSET);
        final long written = address(WRITTEN_OFFSET);
        final int tagLength = OcbCipher.TAG_LENGTH;
        return 1 == (int)Libcrypto.INIT.invokeExact(context, 0L, 0L, 0L, address(NONCE_OFFSET), opens ? 0 : 1) &&
            (!opens || 1 == (int)Libcrypto.CONTROL.invokeExact(context, SET_TAG, tagLength, body + length)) &&
            1 == (int)Libcrypto.UPDATE.invokeExact(context, 0L, written, packet, aadLength) &&
            1 == (int)Libcrypto.UPDATE.invokeExact(context, output, written, body, length) &&
            1 == (int)Libcrypto.FINISH.invokeExact(context, output + scratch.getInt(WRITTEN_OFFSET), written) &&
            (opens || 1 == (int)Libcrypto.CONTROL.invokeExact(context, GET_TAG, tagLength, output + length));
    }

    private long address(final int offset)
    {
        return scratch.addressOffset() + offset;
    }

    /** Erases a key from native memory if the context has it. */
    void erase(final byte[] key)
    {
        if (key == currentKey)
        {
            wipe();
        }
    }

    boolean hasKey()
    {
        return context != 0;
    }

    /** Frees the context, which libcrypto zeroes, and zeroes the most recent packet. */
    void wipe()
    {
        final long freed = context;
        context = 0;
        currentKey = null;
        scratch.setMemory(0, scratch.capacity(), (byte)0);
        try
        {
            if (freed != 0)
            {
                Libcrypto.FREE_CONTEXT.invokeExact(freed);
            }
        }
        catch (final Throwable ex)
        {
            throw new IllegalStateException("Cannot free a context of libcrypto.", ex);
        }
    }
}
