package io.hearsay.internal.simnet;

/**
 * The bandwidth limit of a {@link SimulatedLink}. Datagrams wait in a FIFO queue with tail drop.
 *
 * @param bitsPerSecond the bandwidth available to UDP payloads, or 0 for no limit.
 * @param queueLength the queue capacity in bytes, including the datagram that is being transmitted.
 */
public record LinkRate(long bitsPerSecond, long queueLength)
{
    /** Unlimited bandwidth, without queueing. */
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

    /** Returns true if {@code length} more bytes fit into a queue whose backlog takes {@code queueNs} to transmit. */
    boolean hasCapacity(final long queueNs, final int length)
    {
        return length <= queueLength && queueNs <= durationNs(queueLength - length);
    }
}
