package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;

/** Receives table entries. */
@FunctionalInterface
public interface EntryHandler
{
    /** Handles an entry. The buffer is valid only during the call. */
    void onEntry(DirectBuffer buffer, int offset, int length);
}
