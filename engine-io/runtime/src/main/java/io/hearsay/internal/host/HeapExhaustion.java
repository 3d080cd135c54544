package io.hearsay.internal.host;

import java.lang.ref.Reference;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Postpones the handling of an {@link OutOfMemoryError} until there is enough heap to report it and to shut down. */
public final class HeapExhaustion
{
    private static final int PROBE_LENGTH = 1 << 20;
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private HeapExhaustion()
    {
    }

    /** Loads the classes that {@link #awaitRecovery} uses, because class loading fails while the heap is full. */
    static void preload()
    {
        Reference.reachabilityFence(new Class<?>[]{OutOfMemoryError.class, LockSupport.class, Thread.class});
    }

    /** If the failure is an {@link OutOfMemoryError}, blocks until the heap has free space again. */
    public static void awaitRecovery(final Throwable failure)
    {
        while (failure instanceof OutOfMemoryError && !canAllocate())
        {
            Thread.interrupted();
            LockSupport.parkNanos(RETRY_INTERVAL_NS);
        }
    }

    private static boolean canAllocate()
    {
        try
        {
            Reference.reachabilityFence(new byte[PROBE_LENGTH]);
            return true;
        }
        catch (final OutOfMemoryError ignore)
        {
            return false;
        }
    }
}
