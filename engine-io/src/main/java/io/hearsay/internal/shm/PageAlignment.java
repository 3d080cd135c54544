package io.hearsay.internal.shm;

/** Rounds to whole pages: parts of a file start at a page, so that each can be mapped by itself. */
final class PageAlignment
{
    static final int LENGTH = 4_096;

    private PageAlignment()
    {
    }

    static long align(final long length)
    {
        return length + LENGTH - 1 & -LENGTH;
    }
}
