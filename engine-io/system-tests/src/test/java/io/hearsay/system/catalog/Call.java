package io.hearsay.system.catalog;

import java.util.Locale;
import java.util.concurrent.CompletionException;

import static io.hearsay.system.catalog.Findings.format;

/** One operation of an application, and its outcome. */
final class Call
{
    private static final long PENDING = Long.MAX_VALUE;

    final String caller;
    final Type type;
    final int number;
    final long startMs;

    private long endMs = PENDING;
    private Object result;
    private Throwable failure;

    enum Type
    {
        PUBLISH, PUT, REQUEST
    }

    Call(final String caller, final Type type, final int number, final long startMs)
    {
        this.caller = caller;
        this.type = type;
        this.number = number;
        this.startMs = startMs;
    }

    void complete(final long nowMs, final Object value, final Throwable error)
    {
        endMs = nowMs;
        result = value;
        failure = error instanceof CompletionException ? error.getCause() : error;
    }

    /** Returns the time of completion, which lies in the far future while the operation is pending. */
    long endMs()
    {
        return endMs;
    }

    Object result()
    {
        return result;
    }

    boolean hasSucceeded()
    {
        return endMs != PENDING && failure == null;
    }

    @Override
    public String toString()
    {
        final String start = type.name().toLowerCase(Locale.ROOT) + " " + number + " of " + caller + " at " +
            format(startMs);
        if (endMs == PENDING)
        {
            return start + " has not completed";
        }

        return start + " took " + format(endMs - startMs) + (failure == null ? "" : " and failed with " + failure);
    }
}
