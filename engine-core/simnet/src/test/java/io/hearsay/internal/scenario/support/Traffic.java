package io.hearsay.internal.scenario.support;

import java.util.SplittableRandom;

import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;

/**
 * Generates load in a {@link SimulatedCluster}. Clients offer messages as fast as their publication rings allow, and
 * retry after back pressure.
 */
public final class Traffic
{
    private static final long RETRY_INTERVAL_NS = 50_000;
    private static final int BURST_COUNT = 32;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private int minLength;
    private int maxLength = 100;
    private int flags = PublicationDescriptor.RELIABLE;
    private int topicCount = 1;
    private int activeClientCount;
    private long backPressuredCount;

    /** Creates an idle load generator. Call {@link #from} or {@link #fromAll} to start publishing. */
    public Traffic(final SimulatedCluster cluster)
    {
        this.cluster = cluster;
        random = new SplittableRandom(cluster.network().seed());
    }

    /** Sets the inclusive range of the uniformly distributed message lengths. Every message has at least 8 bytes. */
    public Traffic lengths(final int min, final int max)
    {
        minLength = min;
        maxLength = max;
        return this;
    }

    /** Sets the {@link PublicationDescriptor} flags of the messages. Messages are reliable by default. */
    public Traffic flags(final int publicationFlags)
    {
        flags = publicationFlags;
        return this;
    }

    public Traffic topics(final int count)
    {
        topicCount = count;
        return this;
    }

    /** Starts publishing the given number of messages from the first client of every node. */
    public Traffic fromAll(final int messageCount)
    {
        for (final SimulatedNode node : cluster.nodes())
        {
            from(node.client(), messageCount);
        }

        return this;
    }

    /**
     * Starts publishing the given number of messages from a client. Publishing ends early if the client or its node
     * stops.
     */
    public Traffic from(final SimulatedClient client, final int messageCount)
    {
        activeClientCount++;
        burst(client, 0, messageCount);
        return this;
    }

    /** Returns true if all messages have been offered and delivered. */
    public boolean isComplete()
    {
        return activeClientCount == 0 && cluster.isComplete();
    }

    /** Returns true if all clients have finished offering their messages. */
    public boolean isOffered()
    {
        return activeClientCount == 0;
    }

    /** Returns the number of offers that failed because a publication ring was full. */
    public long backPressuredCount()
    {
        return backPressuredCount;
    }

    private void burst(final SimulatedClient client, final int offered, final int messageCount)
    {
        if (client.isClosed() || !client.node().isRunning())
        {
            activeClientCount--;
            return;
        }

        int done = offered;
        for (int i = 0; i < BURST_COUNT && done < messageCount; i++)
        {
            final int length = Math.max(Long.BYTES, minLength + random.nextInt(maxLength - minLength + 1));
            if (!client.offer(random.nextInt(topicCount), flags, payload(client, done, length)))
            {
                backPressuredCount++;
                break;
            }
            done++;
        }
        if (done == messageCount)
        {
            activeClientCount--;
            return;
        }

        final int next = done;
        cluster.network().schedule(RETRY_INTERVAL_NS, () -> burst(client, next, messageCount));
    }

    /**
     * Returns a payload that starts with the client ID and the message number, so that tests can check sender and
     * order.
     */
    public static byte[] payload(final SimulatedClient client, final int number, final int length)
    {
        final byte[] result = new byte[length];
        final long head = client.id() << Integer.SIZE | number;
        for (int i = 0; i < Long.BYTES; i++)
        {
            result[i] = (byte)(head >>> 8 * (Long.BYTES - 1 - i));
        }
        for (int i = Long.BYTES; i < length; i++)
        {
            result[i] = (byte)(number + i);
        }

        return result;
    }
}
