package io.hearsay.examples.demo;

import java.io.Serial;

/** Reason why a demo failed, in one line. */
final class DemoFailure extends RuntimeException
{
    @Serial
    private static final long serialVersionUID = 1L;

    DemoFailure(final String reason)
    {
        super(reason);
    }
}
