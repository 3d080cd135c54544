package io.hearsay.internal.simnet;

/**
 * The delay, bandwidth and fault rates of a one-way network path. A link is immutable, and each <code>with</code>
 * method returns a modified copy. Probabilities range from 0 to 1.
 * <pre>{@code
 * SimulatedLink lossy = SimulatedLink.LAN.withTailedDelay(200_000, 50_000_000, 1.5).withLoss(0.02);
 * SimulatedLink slow = SimulatedLink.LAN.withBandwidth(10_000_000, 64 * 1024); // 10 Mbit/s, 64 KiB queue
 * network.defaultLink(lossy);
 * network.link("10.0.0.0:7400", "10.0.0.1:7400", slow);
 * }</pre>
 *
 * @param delay the distribution of the one-way delay.
 * @param loss the probability that a datagram is dropped.
 * @param duplication the probability that a datagram arrives twice, with independent delays.
 * @param reordering the probability that a datagram receives an extra delay, so that later datagrams can arrive first.
 * @param reorderDelayNs the maximum extra delay in nanoseconds.
 * @param corruption the probability that one bit of a datagram is flipped.
 * @param rate the bandwidth limit.
 * @param maxLength the maximum UDP payload in bytes. Longer datagrams are dropped silently, as in a path MTU black
 *     hole.
 */
public record SimulatedLink(
    LinkDelay delay,
    double loss,
    double duplication,
    double reordering,
    long reorderDelayNs,
    double corruption,
    LinkRate rate,
    int maxLength)
{
    /** A local network with a one-way delay of 50 to 55 µs, no loss and unlimited bandwidth. */
    public static final SimulatedLink LAN =
        new SimulatedLink(
            LinkDelay.uniform(50_000, 55_000), 0, 0, 0, 0, 0, LinkRate.UNLIMITED, SimulatedNetwork.MAX_DATAGRAM_LENGTH);

    /** Validates the probabilities and the reordering delay. */
    public SimulatedLink
    {
        if (reorderDelayNs < 0)
        {
            throw new IllegalArgumentException(
                "The reordering delay must not be negative, but is " + reorderDelayNs + " ns.");
        }
        requireProbability(loss);
        requireProbability(duplication);
        requireProbability(reordering);
        requireProbability(corruption);
    }

    /** Returns a copy of this link whose delay is uniformly distributed between two values in nanoseconds. */
    public SimulatedLink withDelay(final long minNs, final long maxNs)
    {
        return withDelay(LinkDelay.uniform(minNs, maxNs));
    }

    /**
     * Returns a copy of this link with a heavy-tailed (Pareto) delay distribution.
     *
     * @param minNs the minimum delay in nanoseconds, greater than 0.
     * @param maxNs the maximum delay in nanoseconds.
     * @param alpha the Pareto exponent: 1.5 models a bad network and 3 a good network.
     * @return the modified copy.
     */
    public SimulatedLink withTailedDelay(final long minNs, final long maxNs, final double alpha)
    {
        return withDelay(new LinkDelay(minNs, maxNs, alpha));
    }

    /** Returns a copy of this link with the given delay distribution. */
    public SimulatedLink withDelay(final LinkDelay distribution)
    {
        return new SimulatedLink(
            distribution, loss, duplication, reordering, reorderDelayNs, corruption, rate, maxLength);
    }

    /** Returns a copy of this link that drops each datagram with the given probability. */
    public SimulatedLink withLoss(final double probability)
    {
        return new SimulatedLink(
            delay, probability, duplication, reordering, reorderDelayNs, corruption, rate, maxLength);
    }

    /** Returns a copy of this link that duplicates each datagram with the given probability. */
    public SimulatedLink withDuplication(final double probability)
    {
        return new SimulatedLink(delay, loss, probability, reordering, reorderDelayNs, corruption, rate, maxLength);
    }

    /** Returns a copy of this link that adds up to {@code delayNs} to a datagram's delay with the given probability. */
    public SimulatedLink withReordering(final double probability, final long delayNs)
    {
        return new SimulatedLink(delay, loss, duplication, probability, delayNs, corruption, rate, maxLength);
    }

    /** Returns a copy of this link that flips one bit of a datagram with the given probability. */
    public SimulatedLink withCorruption(final double probability)
    {
        return new SimulatedLink(delay, loss, duplication, reordering, reorderDelayNs, probability, rate, maxLength);
    }

    /**
     * Returns a copy of this link with a bandwidth limit, which applies to each path separately.
     *
     * @param bitsPerSecond the bandwidth available to UDP payloads, or 0 for no limit.
     * @param queueLength the queue capacity in bytes. Excess datagrams are dropped as {@link NetworkEvent#QUEUE_FULL}.
     * @return the modified copy.
     */
    public SimulatedLink withBandwidth(final long bitsPerSecond, final long queueLength)
    {
        return new SimulatedLink(delay, loss, duplication, reordering, reorderDelayNs, corruption,
            new LinkRate(bitsPerSecond, queueLength), maxLength);
    }

    /** Returns a copy of this link that drops datagrams with more than {@code length} bytes of UDP payload. */
    public SimulatedLink withMaxLength(final int length)
    {
        return new SimulatedLink(delay, loss, duplication, reordering, reorderDelayNs, corruption, rate, length);
    }

    private static void requireProbability(final double value)
    {
        if (!(value >= 0 && value <= 1))
        {
            throw new IllegalArgumentException("Invalid probability " + value + ": expected a value from 0 to 1.");
        }
    }
}
