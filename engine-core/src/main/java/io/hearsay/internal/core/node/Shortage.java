package io.hearsay.internal.core.node;

/**
 * The reason why the message log rejected a record in the current duty cycle, if it rejected any.
 */
public enum Shortage
{
    NONE,

    /**
     * Indicates that the log rejected a record because all remaining space is reserved. The space is kept for missing
     * messages that must arrive before in-order delivery can continue.
     */
    RESERVED,

    FULL
}
