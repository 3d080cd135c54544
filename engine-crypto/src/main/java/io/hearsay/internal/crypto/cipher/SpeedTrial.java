package io.hearsay.internal.crypto.cipher;

/**
 * Chooses between libcrypto and the JDK, of which either can be faster depending on the CPU. Both produce the same
 * packets, so they alternate on the first long packets. The best time of each counts, which excludes preemption and
 * code that has not been compiled yet.
 */
final class SpeedTrial
{
    static final int PACKET_COUNT = 50_000;

    private int count;
    private double nativeNsPerByte = Double.MAX_VALUE;
    private double javaNsPerByte = Double.MAX_VALUE;

    boolean isRunning()
    {
        return count < PACKET_COUNT;
    }

    boolean usesNative()
    {
        return isRunning() ? (count & 1) == 0 : nativeNsPerByte < javaNsPerByte;
    }

    /** Records the time that the implementation which {@link #usesNative()} has selected took for a packet. */
    void onPacket(final long durationNs, final int length)
    {
        if (usesNative())
        {
            nativeNsPerByte = Math.min(nativeNsPerByte, (double)durationNs / length);
        }
        else
        {
            javaNsPerByte = Math.min(javaNsPerByte, (double)durationNs / length);
        }
        count++;
    }
}
