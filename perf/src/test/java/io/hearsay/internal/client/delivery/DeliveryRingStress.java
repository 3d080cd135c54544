package io.hearsay.internal.client.delivery;

import io.hearsay.GapCause;
import io.hearsay.engine.GapHandler;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.internal.core.clients.DeliveryRingWriter;
import io.hearsay.perf.stress.Slab;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/**
 * Stress tests in which the engine writes a delivery ring while a client thread polls it. The ring is small, so it
 * frequently fills and wraps around.
 */
public final class DeliveryRingStress
{
    private static final int CAPACITY = 512;
    private static final long ORIGIN = 7;
    private static final int MESSAGES_PER_BATCH = 3;
    private static final int MESSAGES = 100;

    /** The number of records written for a waiting poller. They all fit into the ring. */
    private static final int WAITED_FOR = 6;

    /** A bound on write attempts that prevents the test from hanging. */
    private static final int ATTEMPTS = 10_000;

    private DeliveryRingStress()
    {
    }

    /** A delivery ring with its writer and reader. Every fourth sequence is delivered as a gap instead of a message. */
    static class Delivered implements MessageHandler, GapHandler
    {
        final ManyToOneRingBuffer ring =
            new ManyToOneRingBuffer(Slab.take(CAPACITY + RingBufferDescriptor.TRAILER_LENGTH));
        final DeliveryRingWriter engine = new DeliveryRingWriter(ring);
        final DeliveryWalker walker = new DeliveryWalker(ring, this);
        long written;
        long received;
        int corrupt;
        boolean isThrowing;
        volatile boolean isWritten;

        /** Writes records until the ring is full. */
        void fill()
        {
            while (write())
            {
                // Each call writes one record.
            }
        }

        /** Writes the next gap, batch or remainder of a batch. Returns false if the ring is full. */
        boolean write()
        {
            if (written % (MESSAGES_PER_BATCH + 1) == MESSAGES_PER_BATCH)
            {
                written += engine.writeGap(ORIGIN, written + 1) ? 1 : 0;
                return written % (MESSAGES_PER_BATCH + 1) != MESSAGES_PER_BATCH;
            }

            final int skipped = (int)(written % (MESSAGES_PER_BATCH + 1));
            final int count = engine.writeBatch(ORIGIN, written + 1 - skipped, skipped, MESSAGES_PER_BATCH);
            written += count;
            return count > 0;
        }

        void pollSome(final int limit)
        {
            try
            {
                walker.poll(MessageReader.acceptAll(this), limit);
            }
            catch (final StopException ignore)
            {
                // The next poll resumes after the message whose handler failed.
            }
        }

        void pollAll()
        {
            isThrowing = false;
            int idle = 0;
            while (idle < 2)
            {
                final long before = received;
                pollSome(Integer.MAX_VALUE);
                idle = received == before ? idle + 1 : 0;
            }
        }

        @Override
        public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
        {
            final long sequence = header.sequence();
            final boolean isIntact = header.nodeId() == ORIGIN && header.topic() == 0 &&
                length == DeliveryRingWriter.PAYLOAD_LENGTH && buffer.getLong(offset) == sequence &&
                sequence % (MESSAGES_PER_BATCH + 1) != 0;
            onNext(sequence, isIntact);
            if (isThrowing && sequence % 5 == 0)
            {
                throw StopException.INSTANCE;
            }
        }

        @Override
        public void onGap(final long origin, final long first, final long last, final GapCause cause)
        {
            onNext(first, origin == ORIGIN && first == last && first % (MESSAGES_PER_BATCH + 1) == 0);
        }

        private void onNext(final long sequence, final boolean isIntact)
        {
            received++;
            corrupt += isIntact && sequence == received ? 0 : 1;
        }
    }

    /** Simulates an occasional exception in the application's message handler. */
    static final class StopException extends RuntimeException
    {
        static final StopException INSTANCE = new StopException();
        private static final long serialVersionUID = 1L;

        private StopException()
        {
            super(null, null, false, false);
        }
    }

    /** The engine keeps the ring full while the client polls with a limit that interrupts batches. */
    @JCStressTest
    @Outcome(id = "0, 0", expect = Expect.ACCEPTABLE, desc = "each message intact, in order and exactly once")
    @Outcome(expect = Expect.FORBIDDEN, desc = "lost, duplicated, reordered or corrupt message")
    @State
    public static class EngineAndPoller extends Delivered
    {
        public EngineAndPoller()
        {
            fill();
        }

        @Actor
        public void engine()
        {
            for (int i = 0; i < ATTEMPTS && written < MESSAGES; i++)
            {
                write();
            }
            isWritten = true;
        }

        @Actor
        public void poller()
        {
            isThrowing = true;
            while (!isWritten)
            {
                pollSome(2);
            }
        }

        @Arbiter
        public void check(final II_Result result)
        {
            pollAll();
            result.r1 = corrupt;
            result.r2 = engine.isCorrupt() ? -1 : (int)(written - received);
        }
    }

    /** The ring starts empty, so the poller encounters records that are still being written. */
    @JCStressTest
    @Outcome(id = "0, 0", expect = Expect.ACCEPTABLE, desc = "each message intact, in order and exactly once")
    @Outcome(expect = Expect.FORBIDDEN, desc = "lost, duplicated, reordered or corrupt message")
    @State
    public static class EngineAndWaitingPoller extends Delivered
    {
        @Actor
        public void engine()
        {
            for (int i = 0; i < WAITED_FOR; i++)
            {
                write();
            }
            isWritten = true;
        }

        @Actor
        public void poller()
        {
            while (!isWritten)
            {
                pollSome(MESSAGES_PER_BATCH);
            }
        }

        @Arbiter
        public void check(final II_Result result)
        {
            pollAll();
            result.r1 = corrupt;
            result.r2 = engine.isCorrupt() ? -1 : (int)(written - received);
        }
    }
}
