package io.hearsay.perf.micro;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.clients.DrivenDeliveryRing;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.rings.RingReader;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the engine's cost per 64-byte message of reading a client's publication ring and writing its delivery ring.
 * The client's work is not included.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(3)
@Warmup(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
public class RingBenchmark
{
    /** The number of messages read per benchmark invocation. */
    static final int PUBLISHED = 512;

    /** The number of batches written per benchmark invocation. */
    static final int BATCHES = 16;

    private static final int BATCH_SIZE = DrivenAgent.MESSAGES_PER_DATAGRAM;
    private static final int MESSAGE_LENGTH = DrivenAgent.MESSAGE_LENGTH;

    /** A publication ring that is refilled before each benchmark invocation. */
    @State(Scope.Thread)
    public static class Published implements ControlledMessageHandler
    {
        private final ManyToOneRingBuffer ring = RingClient.newRing();
        private final RingReader reader = new RingReader(ring);
        private final UnsafeBuffer message = newBuffer(MESSAGE_LENGTH);
        private long offered;
        private long consumed;
        private long sum;

        /** Offers the messages for the next benchmark invocation. */
        @Setup(Level.Invocation)
        public void fill()
        {
            for (; offered < consumed + PUBLISHED; offered++)
            {
                RingClient.offer(ring, message);
            }
        }

        /** Checks that every offered message was read. */
        @TearDown
        public void tearDown()
        {
            if (consumed != offered || consumed == 0 || !reader.isEmpty())
            {
                throw new IllegalStateException(
                    "Invalid benchmark run: " + consumed + " of " + offered + " messages were read.");
            }
        }

        @Override
        public Action onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
        {
            sum += buffer.getLong(index + PublicationDescriptor.PAYLOAD_OFFSET);
            consumed++;
            return Action.CONTINUE;
        }
    }

    /** A delivery ring that is drained before each benchmark invocation. */
    @State(Scope.Thread)
    public static class Delivered implements MessageHandler
    {
        private final ManyToOneRingBuffer ring = RingClient.newRing();
        private final DrivenDeliveryRing writer = new DrivenDeliveryRing(ring);
        private final UnsafeBuffer batch = newBuffer(
            BatchFlyweight.HEADER_LENGTH + BATCH_SIZE * (BatchFlyweight.ENTRY_HEADER_LENGTH + MESSAGE_LENGTH));
        private long written;
        private long consumed;

        /** Writes the header of the message batch. */
        @Setup
        public void setUp()
        {
            BatchFlyweight.putHeader(batch, 0, 1, 1, 0, 1, BATCH_SIZE);
        }

        /** Reads all records from the delivery ring. */
        @Setup(Level.Invocation)
        public void drain()
        {
            int count;
            do
            {
                count = ring.read(this);
            }
            while (count > 0);
        }

        /** Checks that every written message was delivered. */
        @TearDown
        public void tearDown()
        {
            drain();
            if (consumed != written || consumed == 0)
            {
                throw new IllegalStateException(
                    "Invalid benchmark run: " + consumed + " of " + written + " messages were delivered.");
            }
        }

        @Override
        public void onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
        {
            consumed += typeId == DeliveryDescriptor.BATCH_TYPE_ID ? BatchFlyweight.count(buffer, index) : 0;
        }
    }

    /** Reads messages from a client's publication ring. */
    @Benchmark
    @OperationsPerInvocation(PUBLISHED)
    public long readPublication(final Published published)
    {
        final long end = published.consumed + PUBLISHED;
        while (published.consumed < end)
        {
            if (published.reader.read(published, PUBLISHED) < 0)
            {
                throw new IllegalStateException("The publication ring is corrupt.");
            }
        }
        return published.sum;
    }

    /** Writes message batches to a client's delivery ring. */
    @Benchmark
    @OperationsPerInvocation(BATCHES * BATCH_SIZE)
    public long writeDelivery(final Delivered delivered)
    {
        for (int i = 0; i < BATCHES; i++)
        {
            delivered.written += delivered.writer.writeBatch(delivered.batch, 0, delivered.batch.capacity());
        }
        return delivered.written;
    }

    private static UnsafeBuffer newBuffer(final int length)
    {
        return new UnsafeBuffer(BufferUtil.allocateDirectAligned(length, BitUtil.CACHE_LINE_LENGTH));
    }
}
