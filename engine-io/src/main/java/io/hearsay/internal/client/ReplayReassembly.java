package io.hearsay.internal.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

import io.hearsay.GapCause;
import io.hearsay.engine.GapHandler;
import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.journal.EarlierFragments;
import io.hearsay.internal.journal.SkipCause;
import io.hearsay.internal.shm.FileFailure;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.NanoClock;

/**
 * The reassembly state of a client that reads the journal. The fragments of one message can precede the replay, be part
 * of it, and arrive live. Only the client's polling thread may use this class.
 */
final class ReplayReassembly implements EarlierFragments.Listener, AutoCloseable
{
    final MessageAssembler assembler;
    private final ReassemblyBudget budget = new ReassemblyBudget();
    private final Path journal;
    private final GapHandler gapHandler;
    private EarlierFragments earlier;
    private boolean isLoading;
    private long reportedEnd;

    /** The first exception of the gap handler during a load, which cannot be interrupted without losing fragments. */
    private Throwable deferred;

    ReplayReassembly(final Path journal, final GapHandler gapHandler, final NanoClock clock)
    {
        this.journal = journal;
        this.gapHandler = gapHandler;
        assembler = new MessageAssembler(ReassemblyBudget.POOL_CAPACITY, budget::tryReserve, clock, this);
    }

    /** Records that the client receives everything from a journal position onward. The first call applies. */
    void startAt(final long position)
    {
        if (earlier == null)
        {
            earlier = new EarlierFragments(journal, position, assembler, this);
        }
    }

    /** Records that the replay itself reports the unreadable range that ends at a position. */
    void onSkipReported(final long nextPosition)
    {
        reportedEnd = nextPosition;
    }

    /** Calls {@link EarlierFragments#load}, and then throws any exception of the gap handler. */
    boolean loadEarlier(
        final long origin, final long sequence, final DirectBuffer buffer, final int fragment, final int length)
    {
        final boolean isLoaded;
        isLoading = true;
        try
        {
            // Point-to-point messages can arrive before the start is known, but they are never journaled.
            isLoaded = earlier == null || earlier.load(origin, sequence, buffer, fragment, length);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("Cannot read the journal: " + FileFailure.describe(ex), ex);
        }
        finally
        {
            isLoading = false;
        }

        rethrowDeferred();
        return isLoaded;
    }

    @Override
    public void onIncomplete(final long origin, final long first, final long last)
    {
        report(origin, first, last, GapCause.INCOMPLETE);
    }

    @Override
    public void onSkip(final long position, final long nextPosition, final SkipCause cause)
    {
        if (nextPosition != reportedEnd)
        {
            report(
                0, position, nextPosition - 1,
                cause == SkipCause.REMOVED ? GapCause.JOURNAL_REMOVED : GapCause.JOURNAL_CORRUPT);
        }
    }

    private void report(final long origin, final long first, final long last, final GapCause cause)
    {
        try
        {
            if (gapHandler != null)
            {
                gapHandler.onGap(origin, first, last, cause);
            }
        }
        catch (final Throwable ex)
        {
            deferred = deferred == null ? ex : deferred;
        }

        if (!isLoading)
        {
            rethrowDeferred();
        }
    }

    private void rethrowDeferred()
    {
        final Throwable thrown = deferred;
        if (thrown != null)
        {
            deferred = null;
            LangUtil.rethrowUnchecked(thrown);
        }
    }

    @Override
    public void close()
    {
        budget.close();
    }
}
