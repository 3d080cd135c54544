package io.hearsay.internal.core.publish;

/** Determines how the {@link Publisher} accepts a message. */
public enum Admission
{
    RELIABLE,

    /** The message needs no receipt. */
    BEST_EFFORT,

    /**
     * The message is point-to-point, and its sender stops while the destination is
     * {@linkplain Publisher#isCongested(long) congested}. It may therefore exceed the limits of one stream.
     */
    SCHEDULED
}
