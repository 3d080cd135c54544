package io.hearsay.internal.core.rings;

import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;

import io.hearsay.internal.core.hash.SecretHash;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reassembles fragmented messages from streams that are in order. A stream has at most one incomplete message, whose
 * fragments are appended to one buffer. Not thread-safe.
 * <p>
 * A message with a missing fragment is discarded silently, because it began before the reader's start position, a gap
 * has reported the fragment, or its publisher has abandoned it. Every other dropped message is reported.
 * <p>
 * The first fragment reserves a buffer for the whole message, so each byte is copied once, and a message that has begun
 * cannot run out of memory. The declared lengths count toward the capacity. Buffers are pooled by size, so reassembly
 * does not allocate in steady state.
 */
public final class MessageAssembler implements AutoCloseable
{
    /** The largest capacity in bytes. It holds a message of the default maximum length from each of 1,000 members. */
    public static final int MAX_CAPACITY = 1 << 30;

    /**
     * The time without a new fragment after which an incomplete message may be evicted to make space for the messages
     * of other streams. It is much longer than the gap timeout, so the rest is unlikely to arrive.
     */
    static final long IDLE_TIMEOUT_NS = 60_000_000_000L;

    private static final int MIN_BUFFER_LENGTH = 2048;
    private static final int FRAGMENTS_PER_CLOCK_READ = 64;
    private static final long SWEEP_INTERVAL_NS = 1_000_000_000L;

    private final int capacity;
    private final Memory memory;
    private final NanoClock clock;
    private final GapConsumer gaps;
    private final Long2ObjectHashMap<Message> broadcasts = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Message> pointToPoint = new Long2ObjectHashMap<>();

    /** The unused messages, by the length of their buffers. */
    private final Int2ObjectHashMap<ArrayDeque<Message>> pools = new Int2ObjectHashMap<>();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private long allocatedLength;
    private long sweptNs;
    private Message complete;

    /** The latest message that did not fit. If its report throws, the caller adds its first fragment again. */
    private long refusedOrigin;
    private long refusedSequence = -1;

    /** Provides the buffers of an assembler. */
    @FunctionalInterface
    public interface Memory
    {
        Memory HEAP = (buffer, length) ->
        {
            buffer.wrap(new byte[length]);
            return true;
        };

        /** Wraps a buffer around new memory with undefined contents. Returns false if none is available. */
        boolean tryAllocate(UnsafeBuffer buffer, int length);

        /** Frees the memory of one allocation. */
        default void free(final UnsafeBuffer buffer)
        {
        }
    }

    /** Callback for messages that could not be reassembled. */
    @FunctionalInterface
    public interface GapConsumer
    {
        /**
         * Reports a message that could not be reassembled, because it exceeded a memory limit or its fragments were
         * inconsistent.
         *
         * @param first the sequence number of the first fragment.
         * @param last the sequence number of the latest fragment.
         */
        void onIncomplete(long origin, long first, long last);
    }

    /**
     * Creates an assembler.
     *
     * @param capacity the limit for the total length of all buffers in bytes.
     * @param memory provides the buffers.
     * @param clock the clock for timing out incomplete messages.
     */
    public MessageAssembler(
        final int capacity, final Memory memory, final NanoClock clock, final GapConsumer gaps)
    {
        this.capacity = capacity;
        this.memory = memory;
        this.clock = clock;
        this.gaps = gaps;
    }

    /**
     * Adds a fragment and returns true if it completes a message. The message is then available from {@link #message()}
     * until the next call. After consuming the message, call {@link #release()}. To postpone the message instead, add
     * the same fragment again later.
     */
    public boolean add(
        final long origin, final long sequence, final DirectBuffer buffer, final int fragment, final int length)
    {
        if (length > BatchFlyweight.MAX_PAYLOAD_LENGTH ||
            !FragmentFlyweight.isValid(buffer, fragment, length, sequence))
        {
            return false;
        }

        // Copy the header fields and validate the copies, because the writer can change shared memory at any time.
        final int offset = FragmentFlyweight.offsetInMessage(buffer, fragment);
        final int messageLength = FragmentFlyweight.messageLength(buffer, fragment);
        final long first = sequence - FragmentFlyweight.distance(buffer, fragment);
        final int bytesLength = length - FragmentFlyweight.HEADER_LENGTH;
        if (!FragmentFlyweight.isWithin(offset, bytesLength, messageLength))
        {
            return false;
        }

        Message message = streams(sequence).get(SecretHash.mix(origin));
        if (message != null && (offset == 0 || message.first != first || offset > message.received))
        {
            remove(message);
            message = null;
        }
        if (message == null && offset == 0)
        {
            message = open(origin, first, messageLength);
        }
        if (message == null)
        {
            return false;
        }

        if (message.received < message.length || message.last != sequence)
        {
            message.last = sequence;
            if (offset != message.received || messageLength != message.length)
            {
                drop(message);
                return false;
            }
            append(message, buffer, fragment + FragmentFlyweight.HEADER_LENGTH, bytesLength);
        }
        if (message.received < message.length)
        {
            return false;
        }

        complete = message;
        view.wrap(message.bytes, 0, message.length);
        return true;
    }

    /** Returns the reassembled message. The capacity of the buffer equals the message length. */
    public UnsafeBuffer message()
    {
        return view;
    }

    /** Returns the length of the complete message. */
    public int length()
    {
        return complete.length;
    }

    /** Returns the sequence number of the reassembled message, which is the sequence number of its last fragment. */
    public long sequence()
    {
        return complete.last;
    }

    /** Returns the buffer of the message that was just reassembled to the pool. */
    public void release()
    {
        remove(complete);
    }

    /** Drops and reports all incomplete messages. Call this method at the end of the input. */
    public void dropIncomplete()
    {
        incomplete().forEach(this::drop);
    }

    /** Frees all buffers, without reporting the incomplete messages. Heap memory does not require this call. */
    @Override
    public void close()
    {
        incomplete().forEach(this::remove);
        freeUnused();
    }

    private Long2ObjectHashMap<Message> streams(final long sequence)
    {
        return BatchFlyweight.isPointToPoint(sequence) ? pointToPoint : broadcasts;
    }

    /** Begins a message. If there is no memory for it, reports it and returns null. */
    private Message open(final long origin, final long first, final int length)
    {
        if (origin == refusedOrigin && first == refusedSequence)
        {
            return null;
        }

        final ArrayDeque<Message> pool = pools.get(bufferLength(length));
        Message message = pool == null || pool.isEmpty() ? allocate(bufferLength(length)) : pool.pop();
        if (message == null)
        {
            freeMemory(clock.nanoTime());
            message = allocate(bufferLength(length));
        }
        if (message == null)
        {
            refusedOrigin = origin;
            refusedSequence = first;
            gaps.onIncomplete(origin, first, first);
            return null;
        }

        message.origin = origin;
        message.first = first;
        message.length = length;
        message.received = 0;
        message.activeNs = clock.nanoTime();
        streams(first).put(SecretHash.mix(origin), message);
        return message;
    }

    private void append(final Message message, final DirectBuffer buffer, final int offset, final int length)
    {
        buffer.getBytes(offset, message.bytes, message.received, length);
        message.received += length;
        if (++message.fragmentCount % FRAGMENTS_PER_CLOCK_READ == 0)
        {
            message.activeNs = clock.nanoTime();
        }
    }

    private static int bufferLength(final int length)
    {
        return Math.max(MIN_BUFFER_LENGTH, BitUtil.findNextPositivePowerOfTwo(length));
    }

    private Message allocate(final int length)
    {
        if (allocatedLength + length > capacity || !memory.tryAllocate(view, length))
        {
            return null;
        }

        final Message message = new Message();
        message.bytes.wrap(view);
        allocatedLength += length;
        return message;
    }

    /** Drops the idle messages, and frees all unused buffers. */
    private void freeMemory(final long nowNs)
    {
        if (Math.abs(nowNs - sweptNs) >= SWEEP_INTERVAL_NS)
        {
            incomplete().stream().filter(message -> nowNs - message.activeNs >= IDLE_TIMEOUT_NS).forEach(this::drop);
            sweptNs = nowNs;
        }
        freeUnused();
    }

    private void freeUnused()
    {
        view.wrap(0, 0);
        for (final ArrayDeque<Message> pool : pools.values())
        {
            while (!pool.isEmpty())
            {
                final UnsafeBuffer bytes = pool.pop().bytes;
                allocatedLength -= bytes.capacity();
                memory.free(bytes);
            }
        }
    }

    private List<Message> incomplete()
    {
        return Stream.concat(broadcasts.values().stream(), pointToPoint.values().stream()).toList();
    }

    /** The consumer can throw, so it is called last. */
    private void drop(final Message message)
    {
        remove(message);
        gaps.onIncomplete(message.origin, message.first, message.last);
    }

    private void remove(final Message message)
    {
        streams(message.first).remove(SecretHash.mix(message.origin));
        pools.computeIfAbsent(message.bytes.capacity(), length -> new ArrayDeque<>()).push(message);
    }

    /** The incomplete message of a stream. */
    private static final class Message
    {
        private final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
        private long origin;
        private long first;
        private long last;
        private int length;
        private int received;
        private int fragmentCount;
        private long activeNs;
    }
}
