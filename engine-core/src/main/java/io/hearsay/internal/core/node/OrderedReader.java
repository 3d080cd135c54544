package io.hearsay.internal.core.node;

/**
 * A reader of the log that consumes each stream in sequence order, and may therefore need a record that its cursor has
 * passed.
 */
public interface OrderedReader
{
    /** Returns true if the reader has yet to consume the stream's message with the given sequence number. */
    boolean needs(int originIndex, long sequence);
}
