package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;

/**
 * Receives entries when a table is scanned or changes.
 */
@FunctionalInterface
public interface EntryConsumer
{
    /** Handles an entry. Returns false to pause the scan without consuming the entry. */
    boolean accept(DirectBuffer buffer, int offset, int length);
}
