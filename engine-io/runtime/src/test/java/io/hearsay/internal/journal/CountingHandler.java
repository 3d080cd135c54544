package io.hearsay.internal.journal;

import org.agrona.DirectBuffer;

/**
 * Counts valid message batches, and fails the test on a gap or a skipped range.
 */
final class CountingHandler implements JournalHandler
{
    int count;

    @Override
    public void onBatch(
        final long position,
        final boolean isLocal,
        final long timeMs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        JournalFixture.check(buffer, offset, length);
        count++;
    }

    @Override
    public void onGap(final long position, final long gapCount, final long timeMs)
    {
        throw new AssertionError("Unexpected gap of " + gapCount);
    }

    @Override
    public void onSkip(final long position, final long nextPosition, final SkipCause cause)
    {
        throw new AssertionError(cause + " at " + position);
    }
}
