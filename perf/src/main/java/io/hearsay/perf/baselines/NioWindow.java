package io.hearsay.perf.baselines;

import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.agrona.concurrent.status.Position;
import org.agrona.concurrent.status.UnsafeBufferPosition;

/**
 * The flow control state of the NIO benchmark: the number of datagrams that each node has read from each publisher.
 */
final class NioWindow
{
    private final int publishers;
    private final UnsafeBuffer buffer;

    NioWindow(final LoadSpec spec)
    {
        publishers = spec.publishers();
        final int length = spec.nodes() * publishers * CountersReader.COUNTER_LENGTH;
        buffer = new UnsafeBuffer(new byte[length]);
    }

    Position read(final int node, final int publisher)
    {
        return new UnsafeBufferPosition(buffer, node * publishers + publisher);
    }
}
