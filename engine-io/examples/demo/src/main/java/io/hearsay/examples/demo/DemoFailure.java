package io.hearsay.examples.demo;

import java.io.Serial;

/**
 * Signals that a demo failed. The message is a one-line reason.
 */
final class DemoFailure extends RuntimeException
{
    @Serial
    private static final long serialVersionUID = 1L;

    DemoFailure(final String reason)
    {
        super(reason);
    }
}
