package io.hearsay.internal.simnet;

/**
 * The bandwidth limit of a {@link SimulatedLink}. Datagrams wait in a FIFO queue with tail drop.
 *
 * @param bitsPerSecond the bandwidth available to UDP payloads, or 0 for no limit.
 * @param queueLength the queue capacity in bytes, including the datagram that is being transmitted.
 */
public record LinkRate(long bitsPerSecond, long queueLength)
{
    /** The rate setting for a link that has unlimited bandwidth and never queues datagrams. */
    public static final LinkRate UNLIMITED = new LinkRate(0, 0);

    /** Rejects a negative bandwidth or queue length. */
    public LinkRate
    {
        if (bitsPerSecond < 0 || queueLength < 0)
        {
            throw new IllegalArgumentException(
                "The bandwidth (" + bitsPerSecond + " bit/s) and the queue length (" + queueLength +
                " bytes) must not be negative.");
        }
    }

    boolean isLimited()
    {
        return bitsPerSecond > 0;
    }

    /** Returns the time in nanoseconds that the link needs to transmit {@code length} bytes. */
    long durationNs(final long length)
    {
        return (long)Math.ceil(length * 8e9 / bitsPerSecond);
    }

    /**
     * Returns true if a transmit queue has space for {@code length} more bytes. {@code queueNs} is the time needed to
     * transmit the bytes that are already queued.
     */
    boolean hasCapacity(final long queueNs, final int length)
    {
        return length <= queueLength && queueNs <= durationNs(queueLength - length);
    }
}
