package io.hearsay.internal.core.spi;

/** A condition that needs attention although nothing has failed or been lost. It has no stack trace. */
public final class Warning extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    public Warning(final String message)
    {
        super(message);
    }

    @Override
    public Throwable fillInStackTrace()
    {
        return this;
    }
}
