package io.hearsay.internal.core.rings;

import io.hearsay.perf.stress.Slab;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;
import org.openjdk.jcstress.infra.results.II_Result;

/**
 * Stress-tests {@link RingReader} against concurrent Agrona producers, on a ring small enough to wrap and fill.
 */
public final class PublicationRingStress
{
    private static final int CAPACITY = 256;

    /** Each record is 40 bytes including its header, so wrapping the ring requires padding. */
    private static final int MESSAGE_LENGTH = 32;
    private static final int MESSAGES_OF_A_FULL_RING = 6;
    private static final int OFFERS = 40;

    /** A retry limit that is only reached if the ring stops making progress. */
    private static final int ATTEMPTS = 10_000;
    private static final int FILLING = 3;

    private PublicationRingStress()
    {
    }

    /** A ring with a reader that counts intact messages by their number, and corrupt messages separately. */
    static class Drained implements ControlledMessageHandler
    {
        final ManyToOneRingBuffer ring =
            new ManyToOneRingBuffer(Slab.take(CAPACITY + RingBufferDescriptor.TRAILER_LENGTH));
        final RingReader reader = new RingReader(ring);
        final int[] seen = new int[FILLING + 1];
        int corrupted;

        boolean offer(final int number)
        {
            return offer(message(number));
        }

        private static UnsafeBuffer message(final int number)
        {
            final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LENGTH]);
            for (int i = 0; i < MESSAGE_LENGTH; i += Long.BYTES)
            {
                message.putLong(i, number);
            }
            return message;
        }

        private boolean offer(final UnsafeBuffer message)
        {
            return ring.write(PublicationDescriptor.MESSAGE_TYPE_ID, message, 0, MESSAGE_LENGTH);
        }

        /** Retries an offer a limited number of times. Returns 1 if the ring accepted the message, otherwise 0. */
        int offerWithRetries(final int number)
        {
            final UnsafeBuffer message = message(number);
            for (int i = 0; i < ATTEMPTS; i++)
            {
                if (offer(message))
                {
                    return 1;
                }
            }

            return 0;
        }

        void drain()
        {
            int idle = 0;
            while (idle < 2)
            {
                idle = reader.read(this, 2) > 0 ? 0 : idle + 1;
            }
        }

        @Override
        public Action onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
        {
            final long number = length == MESSAGE_LENGTH ? buffer.getLong(index) : 0;
            boolean isIntact = typeId == PublicationDescriptor.MESSAGE_TYPE_ID && number > 0 && number < seen.length;
            for (int i = 0; isIntact && i < MESSAGE_LENGTH; i += Long.BYTES)
            {
                isIntact = buffer.getLong(index + i) == number;
            }
            if (isIntact)
            {
                seen[(int)number]++;
            }
            else
            {
                corrupted++;
            }
            return Action.COMMIT;
        }
    }

    /** Two threads offer messages concurrently, and one of the threads also drains the ring. */
    @JCStressTest
    @Outcome(id = "2, 1, 0", expect = Expect.ACCEPTABLE, desc = "each message was read once and intact")
    @Outcome(expect = Expect.FORBIDDEN, desc = "a message was lost, duplicated or corrupted")
    @State
    public static class TwoOffersAndTheDrain extends Drained
    {
        @Actor
        public void offerSome()
        {
            offer(1);
            offer(1);
        }

        @Actor
        public void engine()
        {
            reader.read(this, 1);
            offer(2);
            reader.read(this, 2);
        }

        @Arbiter
        public void check(final III_Result result)
        {
            drain();
            result.r1 = seen[1];
            result.r2 = seen[2];
            result.r3 = corrupted;
        }
    }

    /**
     * One thread offers to a full ring while another drains it. Rejected messages must not appear, and the reader must
     * not write to memory that it has released.
     */
    @JCStressTest
    @Outcome(id = "0, 0, 0", expect = Expect.ACCEPTABLE, desc = "exactly the accepted messages were read")
    @Outcome(expect = Expect.FORBIDDEN, desc = "a message was lost, duplicated, corrupted or read despite rejection")
    @State
    public static class OffersToAFullRing extends Drained
    {
        private int accepted;
        private volatile boolean isOffered;

        public OffersToAFullRing()
        {
            for (int i = 0; i < MESSAGES_OF_A_FULL_RING; i++)
            {
                offer(FILLING);
            }
        }

        @Actor
        public void offers()
        {
            for (int i = 0; i < OFFERS; i++)
            {
                accepted += offerWithRetries(1 + i % 2);
            }
            isOffered = true;
        }

        @Actor
        public void engine()
        {
            while (!isOffered)
            {
                reader.read(this, 2);
            }
        }

        @Arbiter
        public void check(final III_Result result)
        {
            drain();
            result.r1 = accepted - seen[1] - seen[2];
            result.r2 = reader.isEmpty() ? 0 : 1;
            result.r3 = corrupted + MESSAGES_OF_A_FULL_RING - seen[FILLING];
        }
    }

    /**
     * The engine skips the claim of a timed-out client while that client commits it. The following record must be read
     * in either case.
     */
    @JCStressTest
    @Outcome(id = "1, 1", expect = Expect.ACCEPTABLE, desc = "both records were read")
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "the claim was skipped and the next record was read")
    @Outcome(expect = Expect.FORBIDDEN, desc = "a record was lost, duplicated or corrupted")
    @State
    public static class CommitOfSkippedClaim extends Drained
    {
        private final int index = ring.tryClaim(PublicationDescriptor.MESSAGE_TYPE_ID, MESSAGE_LENGTH);

        public CommitOfSkippedClaim()
        {
            for (int i = 0; i < MESSAGE_LENGTH; i += Long.BYTES)
            {
                ring.buffer().putLong(index + i, 1);
            }
            offer(2);
        }

        @Actor
        public void client()
        {
            try
            {
                ring.commit(index);
            }
            catch (final IllegalStateException ignore)
            {
                // The engine has skipped the claim. Real clients also ignore this exception.
            }
        }

        @Actor
        public void engine()
        {
            reader.skipClaim();
        }

        @Arbiter
        public void check(final II_Result result)
        {
            drain();
            result.r1 = seen[1];
            result.r2 = corrupted == 0 ? seen[2] : -corrupted;
        }
    }
}
