package io.hearsay.internal.crypto.protection;

import java.util.Arrays;

import io.hearsay.internal.core.spi.PacketProtection;

/**
 * A sliding anti-replay window for one sender, similar to RFC 6479. A bitmap records which of the last {@code width}
 * packet numbers have been received. Packet numbers are compared as unsigned values.
 * <p>
 * The bitmap starts with 512 bits. When the received packet numbers no longer fit, it grows to its full size of
 * {@code width} bits (2 KiB by default).
 */
final class ReplayWindow
{
    private static final int INITIAL_WIDTH = 512;
    private static final int WORD_SHIFT = 6;
    private static final int BIT_MASK = 63;

    private final int width;
    private long[] words;
    private boolean isEmpty = true;
    private long lowest;
    private long highest;

    /**
     * Creates an empty anti-replay window.
     *
     * @param width the window size in packets, which must be a power of two and at least 64.
     */
    ReplayWindow(final int width)
    {
        this.width = width;
        this.words = new long[Math.min(width, INITIAL_WIDTH) >> WORD_SHIFT];
    }

    /**
     * Returns 0 if the packet number is new, otherwise {@link PacketProtection#REPLAYED} or
     * {@link PacketProtection#TOO_OLD}.
     */
    int check(final long packetNumber)
    {
        if (isEmpty || Long.compareUnsigned(packetNumber, highest) > 0)
        {
            return 0;
        }

        final long age = highest - packetNumber;
        if (Long.compareUnsigned(age, width) >= 0)
        {
            return PacketProtection.TOO_OLD;
        }

        // The bitmap of accepted packet numbers may cover only part of the replay window, because it grows on demand.
        // It always covers the accepted packets in the window, so a packet outside the bitmap is not a replay.
        final boolean isCovered = age < capacity();
        return isCovered && (words[word(packetNumber)] & bit(packetNumber)) != 0 ? PacketProtection.REPLAYED : 0;
    }

    /**
     * Marks a packet number as received. Call this method only after {@link #check} has reported the number as new and
     * the packet has been authenticated.
     */
    void accept(final long packetNumber)
    {
        if (isEmpty)
        {
            isEmpty = false;
            lowest = packetNumber;
            highest = packetNumber;
        }
        else if (Long.compareUnsigned(packetNumber, highest) > 0)
        {
            growFor(packetNumber - lowest);
            clear(highest + 1, packetNumber - highest);
            highest = packetNumber;
        }
        else if (Long.compareUnsigned(packetNumber, lowest) < 0)
        {
            growFor(highest - packetNumber);
            lowest = packetNumber;
        }

        words[word(packetNumber)] |= bit(packetNumber);
    }

    /** Returns the current size, in bytes, of the bitmap that tracks received packet numbers. */
    int bitmapLength()
    {
        return words.length * Long.BYTES;
    }

    private long capacity()
    {
        return (long)words.length << WORD_SHIFT;
    }

    private int word(final long packetNumber)
    {
        return (int)(packetNumber >>> WORD_SHIFT) & words.length - 1;
    }

    private static long bit(final long packetNumber)
    {
        return 1L << packetNumber;
    }

    private void growFor(final long span)
    {
        final long capacity = capacity();
        if (capacity < width && Long.compareUnsigned(span, capacity) >= 0)
        {
            final long[] small = words;
            words = new long[width >> WORD_SHIFT];
            final int mask = small.length - 1;
            // Copy the accepted packet numbers from the old bitmap to the enlarged bitmap. No packet outside the old
            // bitmap's range has been accepted, so the remaining bits stay zero.
            for (long age = 0; age < capacity && age <= highest - lowest; age++)
            {
                final long packetNumber = highest - age;
                if ((small[(int)(packetNumber >>> WORD_SHIFT) & mask] & bit(packetNumber)) != 0)
                {
                    words[word(packetNumber)] |= bit(packetNumber);
                }
            }
        }
    }

    /** Clears the bits of a range of packet numbers, one 64-bit word at a time. */
    private void clear(final long first, final long count)
    {
        if (Long.compareUnsigned(count, capacity()) >= 0)
        {
            Arrays.fill(words, 0);
            return;
        }

        long packetNumber = first;
        long remaining = count;
        while (remaining > 0)
        {
            final int bitIndex = (int)packetNumber & BIT_MASK;
            final long bitCount = Math.min(remaining, Long.SIZE - bitIndex);
            final long mask = bitCount == Long.SIZE ? -1L : (1L << bitCount) - 1 << bitIndex;
            words[word(packetNumber)] &= ~mask;
            packetNumber += bitCount;
            remaining -= bitCount;
        }
    }
}
