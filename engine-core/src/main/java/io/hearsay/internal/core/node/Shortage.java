package io.hearsay.internal.core.node;

/**
 * The reason why the message log rejected a record in the current duty cycle, if it rejected any.
 */
public enum Shortage
{
    NONE,

    /** The log has free space, but the space is reserved for missing messages on which ordered delivery is waiting. */
    RESERVED,

    FULL
}
