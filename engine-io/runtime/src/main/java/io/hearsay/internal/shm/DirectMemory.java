package io.hearsay.internal.shm;

import java.nio.ByteBuffer;
import java.util.Locale;

/** Reports the exhaustion of the JVM's direct memory as an exception that states the remedy. */
public final class DirectMemory
{
    private DirectMemory()
    {
    }

    /** Throws an {@link IllegalStateException} if the failure is an {@link OutOfMemoryError} for direct memory. */
    public static void throwIfExhausted(final Throwable failure)
    {
        // The JDK distinguishes direct memory from the heap only in the message.
        if (failure instanceof OutOfMemoryError &&
            String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT).contains("direct buffer memory"))
        {
            throw new IllegalStateException(
                "The JVM is out of direct memory: " + failure.getMessage() + ". Increase -XX:MaxDirectMemorySize, " +
                "which defaults to the maximum heap size.",
                failure);
        }
    }

    static ByteBuffer allocate(final int length)
    {
        try
        {
            return ByteBuffer.allocateDirect(length);
        }
        catch (final OutOfMemoryError ex)
        {
            throwIfExhausted(ex);
            throw ex;
        }
    }
}
