package io.hearsay;

import java.util.Objects;

/** Reports lost messages to the {@linkplain HearsayBuilder#errorHandler error handler}. */
public final class GapException extends HearsayException
{
    private static final long serialVersionUID = 1L;

    private final transient Gap gap;

    /**
     * Creates an exception.
     *
     * @param gap the lost messages.
     */
    public GapException(final Gap gap)
    {
        super("Delivery gap: this node missed " + Objects.requireNonNull(gap, "gap") +
            ". Set SubscriptionOptions.gapHandler to reload state that depends on the missed messages." +
            (gap.cause() == GapCause.SLOW_CONSUMER ?
            " To keep broadcasts for a slow listener, give the node a journal and make the subscription durable." : ""),
            null);
        this.gap = gap;
    }

    /**
     * Returns a summary of the gaps with one cause since the previous report.
     *
     * @return the gap, or null if this exception has been deserialized.
     */
    public Gap gap()
    {
        return gap;
    }
}
