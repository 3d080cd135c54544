package io.hearsay.internal.client.connection;

/** An attempt to attach has failed for a reason that can pass, such as an engine that has not started yet. */
final class EngineUnavailableException extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    EngineUnavailableException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
