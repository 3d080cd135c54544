package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;

/**
 * Callback that receives table entries, either during a scan or when an entry changes.
 */
@FunctionalInterface
public interface EntryConsumer
{
    /** Handles a table entry. Returns false to pause the table scan without consuming the entry. */
    boolean accept(DirectBuffer buffer, int offset, int length);
}
