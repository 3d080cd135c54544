package io.hearsay.internal.client.connection;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/**
 * Checks that reference-counted memory is freed exactly once and never accessed afterward, regardless of which thread
 * closes it.
 */
public final class UseCountLifecycleStress
{
    private UseCountLifecycleStress()
    {
    }

    /** A stand-in for reference-counted memory that detects use after free. */
    static class Memory
    {
        final UseCount uses = new UseCount(this::free);
        private volatile int freeCount;
        private volatile int touchedAfterFree;

        private void free()
        {
            freeCount++;
        }

        /** Repeatedly acquires, accesses and releases the memory until it is closed. */
        void useUntilClosed()
        {
            while (uses.enter())
            {
                touch();
                uses.exit();
            }
        }

        void touch()
        {
            if (freeCount > 0)
            {
                touchedAfterFree = 1;
            }
        }

        void report(final II_Result result)
        {
            result.r1 = touchedAfterFree;
            result.r2 = freeCount;
        }
    }

    /** One thread uses the memory continuously while another thread closes it. */
    @JCStressTest
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "freed once, after the last use")
    @Outcome(expect = Expect.FORBIDDEN, desc = "use after free, leak or double free")
    @State
    public static class UseAndClose extends Memory
    {
        @Actor
        public void user()
        {
            useUntilClosed();
        }

        @Actor
        public void closer()
        {
            uses.close();
        }

        @Arbiter
        public void check(final II_Result result)
        {
            report(result);
        }
    }

    /** A single use races with the close, so a release that misses the close has no later call to make up for it. */
    @JCStressTest
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "freed once, after the last use")
    @Outcome(expect = Expect.FORBIDDEN, desc = "use after free, leak or double free")
    @State
    public static class UseOnceAndClose extends Memory
    {
        @Actor
        public void user()
        {
            if (uses.enter())
            {
                touch();
                uses.exit();
            }
        }

        @Actor
        public void closer()
        {
            uses.close();
        }

        @Arbiter
        public void check(final II_Result result)
        {
            report(result);
        }
    }

    /** Two threads use and close the memory. One thread still holds a reference when it calls close. */
    @JCStressTest
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "freed once, after the last use")
    @Outcome(expect = Expect.FORBIDDEN, desc = "use after free, leak or double free")
    @State
    public static class CloseAndClose extends Memory
    {
        @Actor
        public void closer()
        {
            final boolean isAcquired = uses.enter();
            uses.close();
            if (isAcquired)
            {
                touch();
                uses.exit();
            }
        }

        @Actor
        public void anotherCloser()
        {
            if (uses.enter())
            {
                touch();
                uses.exit();
            }
            uses.close();
        }

        @Arbiter
        public void check(final II_Result result)
        {
            report(result);
        }
    }

    /**
     * One thread acquires references and closes the memory while another thread releases the references. This happens
     * when a claim is committed on a different thread.
     */
    @JCStressTest
    @Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "freed once, after the last use")
    @Outcome(expect = Expect.FORBIDDEN, desc = "use after free, leak or double free")
    @State
    public static class ExitElsewhereAndClose extends Memory
    {
        private static final int CLAIMS = 20;

        private volatile int acquired;
        private volatile long ownerThreadId;

        @Actor
        public void publisher()
        {
            ownerThreadId = Thread.currentThread().threadId();
            for (int i = 0; i < CLAIMS; i++)
            {
                uses.enter();
                acquired = i + 1;
                uses.enter();
                touch();
                uses.exit();
            }
            uses.close();
        }

        @Actor
        public void finisher()
        {
            int released = 0;
            while (released < CLAIMS)
            {
                if (acquired > released)
                {
                    touch();
                    uses.exit(ownerThreadId);
                    released++;
                }
            }
        }

        @Arbiter
        public void check(final II_Result result)
        {
            report(result);
        }
    }
}
