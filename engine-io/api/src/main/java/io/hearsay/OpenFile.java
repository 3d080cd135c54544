package io.hearsay;

import java.io.InputStream;

import org.jspecify.annotations.NullMarked;

/** A version of a file that stays on disk until it is closed, even if it is replaced or removed. Thread-safe. */
@NullMarked
public interface OpenFile extends StoredFile, AutoCloseable
{
    /**
     * Returns a stream that checks the contents against their hashes. It throws an {@link java.io.IOException} instead
     * of returning damaged bytes, and the store then repairs the file from another member.
     *
     * @param offset the position of the first byte, from 0 to the {@linkplain #length() length}.
     * @return a stream that ends with the file. It is not thread-safe, and need not be closed.
     * @throws IllegalArgumentException if the offset is out of range.
     */
    InputStream stream(long offset);

    /** Lets the store delete this version once it is obsolete. Repeated calls have no effect. */
    @Override
    void close();
}
