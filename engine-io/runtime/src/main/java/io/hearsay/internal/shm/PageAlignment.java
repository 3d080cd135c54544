package io.hearsay.internal.shm;

/**
 * Rounds lengths up to a multiple of the page size, so that each section of a file can be mapped separately.
 */
final class PageAlignment
{
    static final int PAGE_SIZE = 4_096;

    private PageAlignment()
    {
    }

    static long align(final long length)
    {
        return length + PAGE_SIZE - 1 & -PAGE_SIZE;
    }
}
