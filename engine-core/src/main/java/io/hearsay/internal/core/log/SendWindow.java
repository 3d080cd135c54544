package io.hearsay.internal.core.log;

/**
 * The positions of a stream that this node publishes. The log retains every message above {@code released}.
 * <pre>
 *      released        settled           sent          highest
 *   ──────┼───────────────┼───────────────┼───────────────┼───
 *         │ needed by a   │ awaiting ACKs │ waiting for   │
 *         │ lagging member│               │ the windows   │
 * </pre>
 * {@code released} normally equals {@code settled}. It is lower while a member that has returned is catching up, and
 * higher while receipts wait for a member that has gone silent.
 */
public final class SendWindow
{
    private long released;
    private long sent;
    private long retainedFootprint;
    private long unsentLength;

    /** The range of the fragments that have been published of the most recent fragmented message. */
    private long fragmentedFirst;
    private long fragmentedLast;
    private boolean expectsFragments;

    /** Starts with nothing retained and nothing to send. */
    public void reset(final long highest)
    {
        released = highest;
        sent = highest;
        unsentLength = 0;
        fragmentedFirst = 0;
        fragmentedLast = 0;
        expectsFragments = false;
    }

    public long released()
    {
        return released;
    }

    public long sent()
    {
        return sent;
    }

    /** Returns the log space that the records above {@link #released()} occupy, in bytes. */
    public long retainedFootprint()
    {
        return retainedFootprint;
    }

    /** Returns the length of the messages above {@link #sent()} in bytes. */
    public long unsentLength()
    {
        return unsentLength;
    }

    public void onPublished(final int length, final int footprint)
    {
        unsentLength += length;
        retainedFootprint += footprint;
    }

    public void onSent(final long last, final int length)
    {
        sent = last;
        unsentLength -= length;
    }

    /** Returns the sequence number of the first fragment of the most recent fragmented message. */
    public long fragmentedFirst()
    {
        return fragmentedFirst;
    }

    /** Returns true if a fragment follows the given sequence number, or has yet to be published. */
    public boolean hasFragmentAfter(final long sequence)
    {
        return expectsFragments || fragmentedLast > sequence;
    }

    /** Records a published fragment of the message that began at {@code first}. */
    public void onFragment(final long first, final long sequence, final boolean isLast)
    {
        fragmentedFirst = first;
        fragmentedLast = sequence;
        expectsFragments = !isLast;
    }

    /** Records that the rest of the message that began at {@code first} will never be published. */
    public void onFragmentsAbandoned(final long first)
    {
        expectsFragments &= first != fragmentedFirst;
    }

    /** Moves the retention boundary in either direction. */
    public void release(final long sequence, final int footprintChange)
    {
        released = sequence;
        retainedFootprint += footprintChange;
    }
}
