package io.hearsay.system.workload;

import java.util.function.Supplier;

import io.hearsay.NotSyncedException;
import io.hearsay.internal.host.DirectCall;

/** Lets a workload observe a table without being held up until its node has copied the tables. */
public final class Reads
{
    private Reads()
    {
    }

    /** Returns the result of a read, or a substitute if the read would have to wait. */
    public static <T> T withoutWaiting(final Supplier<T> read, final T substitute)
    {
        final String previous = DirectCall.swap("a workload");
        try
        {
            return read.get();
        }
        catch (final NotSyncedException ignore)
        {
            return substitute;
        }
        finally
        {
            DirectCall.swap(previous);
        }
    }
}
