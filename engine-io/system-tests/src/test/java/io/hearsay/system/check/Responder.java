package io.hearsay.system.check;

import java.util.Arrays;
import java.util.function.Function;

import io.hearsay.NoResponderException;
import io.hearsay.RemoteFailureException;

/** The request topics, and the exception with which a request on each topic must fail. */
public enum Responder
{
    ECHO(null),
    THROWING(RemoteFailureException.class),
    RETURNING_NOTHING(RemoteFailureException.class),
    UNREGISTERED(NoResponderException.class);

    private final Class<? extends Throwable> failure;

    Responder(final Class<? extends Throwable> failure)
    {
        this.failure = failure;
    }

    /** Returns true if requests on this topic should fail. */
    boolean fails()
    {
        return failure != null;
    }

    boolean failsWith(final Throwable error)
    {
        return fails() && failure.isInstance(error);
    }

    /** Creates an exception for a workload to throw. Its type varies on purpose, so it carries a mark. */
    public static <T extends Throwable> T inject(final Function<String, T> factory)
    {
        final T error = factory.apply("injected failure");
        error.addSuppressed(new Mark());
        return error;
    }

    static boolean isInjected(final Throwable error)
    {
        return error != null && Arrays.stream(error.getSuppressed()).anyMatch(Mark.class::isInstance);
    }

    private static final class Mark extends Exception
    {
        private static final long serialVersionUID = 1L;
    }
}
