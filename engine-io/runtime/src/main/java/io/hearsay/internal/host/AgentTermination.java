package io.hearsay.internal.host;

import org.agrona.concurrent.AgentTerminationException;
import org.jspecify.annotations.NullMarked;

/** Creates the exception with which an agent that the application has closed stops its runner or invoker. */
@NullMarked
public final class AgentTermination
{
    private AgentTermination()
    {
    }

    /** Returns an exception that Agrona does not pass to the error handler, if its version allows that. */
    public static AgentTerminationException expected(final String message)
    {
        try
        {
            return new AgentTerminationException(message, true);
        }
        catch (final NoSuchMethodError _) // The application chooses the version of Agrona.
        {
            return new AgentTerminationException(message);
        }
    }
}
