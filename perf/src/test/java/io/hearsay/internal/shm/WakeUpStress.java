package io.hearsay.internal.shm;

import java.lang.invoke.VarHandle;

import io.hearsay.internal.core.rings.RingReader;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.perf.stress.Slab;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Mode;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Stress tests of the flags with which an engine and its clients avoid lost wake-ups. */
public final class WakeUpStress
{
    private static final int CAPACITY = 64;

    private WakeUpStress()
    {
    }

    /** A ring, and the flags of one sleeper. */
    static class Shared
    {
        final ManyToOneRingBuffer ring =
            new ManyToOneRingBuffer(Slab.take(CAPACITY + RingBufferDescriptor.TRAILER_LENGTH));
        final WakeUpFlags flags = new WakeUpFlags(Slab.take(CAPACITY), 0);
    }

    /** A client publishes while the engine goes to sleep. */
    @JCStressTest
    @Outcome(id = "false, false", expect = Expect.FORBIDDEN, desc = "lost wake-up")
    @Outcome(expect = Expect.ACCEPTABLE, desc = "the sleeper sees the change, or is woken")
    @State
    public static class OfferAndSleep extends Shared
    {
        private final RingReader reader = new RingReader(ring);

        @Actor
        public void client(final ZZ_Result result)
        {
            ring.commit(ring.tryClaim(1, 0));
            result.r1 = flags.take(1);
        }

        @Actor
        public void engine(final ZZ_Result result)
        {
            flags.request(1);
            result.r2 = !reader.isEmpty();
        }
    }

    /** The engine makes a change without an atomic instruction while a client goes to sleep. */
    @JCStressTest
    @Outcome(id = "false, false", expect = Expect.FORBIDDEN, desc = "lost wake-up")
    @Outcome(expect = Expect.ACCEPTABLE, desc = "the sleeper sees the change, or is woken")
    @State
    public static class DeliverAndSleep extends Shared
    {
        @Actor
        public void engine(final ZZ_Result result)
        {
            ring.buffer().putLongRelease(0, 1);
            result.r1 = flags.fenceAndTake(ClientEvents.DELIVERY);
        }

        @Actor
        public void client(final ZZ_Result result)
        {
            flags.request(ClientEvents.DELIVERY);
            result.r2 = ring.buffer().getLongVolatile(0) != 0;
        }
    }

    /** A client frees space in its delivery ring while the engine goes to sleep. */
    @JCStressTest
    @Outcome(id = "false, false", expect = Expect.FORBIDDEN, desc = "lost wake-up")
    @Outcome(expect = Expect.ACCEPTABLE, desc = "the sleeper sees the change, or is woken")
    @State
    public static class ReadAndSleep extends Shared
    {
        public ReadAndSleep()
        {
            ring.commit(ring.tryClaim(1, 0));
        }

        @Actor
        public void client(final ZZ_Result result)
        {
            ring.read((typeId, buffer, index, length) -> {});
            VarHandle.fullFence();
            result.r1 = flags.isRequested(1) && flags.take(1);
        }

        @Actor
        public void engine(final ZZ_Result result)
        {
            flags.request(1);
            result.r2 = ring.consumerPosition() != 0;
        }
    }

    /** One thread signals while another starts to wait without a timeout. */
    @JCStressTest(Mode.Termination)
    @Outcome(id = "TERMINATED", expect = Expect.ACCEPTABLE, desc = "woken")
    @Outcome(expect = Expect.FORBIDDEN, desc = "lost wake-up")
    @State
    public static class SignalAndAwait
    {
        private final Signal signal = new Signal(Host.REAL);
        private volatile boolean isSet;

        @Actor
        public void consumer()
        {
            for (long token = signal.prepare(); !isSet; token = signal.prepare())
            {
                signal.await(token, Long.MAX_VALUE);
            }
        }

        @org.openjdk.jcstress.annotations.Signal
        public void producer()
        {
            isSet = true;
            signal.signal();
        }
    }
}
