package io.hearsay.internal.host;

import io.hearsay.internal.core.spi.Printable;
import io.hearsay.internal.core.spi.Warning;
import org.jspecify.annotations.NullMarked;

import java.util.IdentityHashMap;
import java.util.Map;

/** Stands for an exception in the log, because a stack trace prints the messages of all its exceptions as they are. */
@NullMarked
final class EscapedException extends Exception
{
    private static final long serialVersionUID = 1L;

    /** Causes and suppressed exceptions can form a cycle. */
    private static final int MAX_COUNT = 64;

    private EscapedException(final Throwable original)
    {
        super(Printable.of(describe(original)));
        setStackTrace(original.getStackTrace());
    }

    /** Returns the exception itself, or a copy if any of its messages has a character that must be escaped. */
    static Throwable of(final Throwable error)
    {
        final Map<Throwable, EscapedException> copies = new IdentityHashMap<>();
        final Throwable copy = copy(error, copies);
        return copies.keySet().stream().allMatch(EscapedException::isPrintable) ? error : copy;
    }

    private static Throwable copy(final Throwable original, final Map<Throwable, EscapedException> copies)
    {
        final EscapedException copy = new EscapedException(original);
        copies.put(original, copy);
        final Throwable cause = original.getCause();
        if (cause != null && !copies.containsKey(cause) && copies.size() < MAX_COUNT)
        {
            copy.initCause(copy(cause, copies));
        }
        for (final Throwable suppressed : original.getSuppressed())
        {
            if (!copies.containsKey(suppressed) && copies.size() < MAX_COUNT)
            {
                copy.addSuppressed(copy(suppressed, copies));
            }
        }
        return copy;
    }

    private static boolean isPrintable(final Throwable error)
    {
        final String text = describe(error);
        return error instanceof Warning || Printable.of(text).equals(text);
    }

    /** Returns the text of an application's exception, or its class name if its <code>toString</code> throws. */
    static String describe(final Throwable failure)
    {
        try
        {
            return failure.toString();
        }
        catch (final Throwable ignore)
        {
            return failure.getClass().getName();
        }
    }

    @Override
    public String toString()
    {
        return String.valueOf(getMessage());
    }
}
