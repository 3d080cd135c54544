package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.TreeMap;

import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;

/**
 * Supplies a reader that starts in the middle of a journal with the fragments that precede its start. A fragmented
 * message has the position of the fragment that completes it, so every reader that starts at or before that position
 * must be able to reassemble the message, however much earlier its other fragments were appended.
 * <p>
 * Each earlier segment that may contain a fragment of a requested message is scanned once. The scan records the extent
 * of every message that is not complete within the segment, and an extent is read again when its message is requested.
 * All other requests neither allocate nor perform I/O. Not thread-safe.
 */
public final class EarlierFragments
{
    /** The limit on recorded extents, which is about the number of messages that an assembler can hold. */
    static final int MAX_EXTENTS = 32 * 1024;

    private final Path directory;
    private final SegmentSelector segments;
    private final MessageAssembler assembler;
    private final Listener listener;
    private final TreeMap<Extent, Extent> extents = new TreeMap<>();
    private final Extent probe = new Extent();

    /** Receives the reasons why a message may remain incomplete. The methods must not throw. */
    public interface Listener extends MessageAssembler.GapConsumer
    {
        /** Reports a removed or corrupt range of positions that may have contained a requested fragment. */
        void onSkip(long position, long nextPosition, SkipCause cause);
    }

    /**
     * Prepares to search a journal, without reading it yet.
     *
     * @param start the position from which the caller reads the journal itself.
     * @param assembler the assembler that receives the fragments. Its gap consumer must not throw during {@link #load}.
     */
    public EarlierFragments(
        final Path directory, final long start, final MessageAssembler assembler, final Listener listener)
    {
        this.directory = directory;
        this.assembler = assembler;
        this.listener = listener;
        segments = new SegmentSelector(directory, start);
    }

    /**
     * Adds the earlier fragments of a fragment's message to the assembler, unless they have already been added. Call
     * this method before adding the fragment itself. One call scans at most one segment.
     *
     * @return false if the call must be repeated.
     * @throws IOException if the journal cannot be read. The call can be repeated.
     */
    public boolean load(
        final long origin, final long sequence, final DirectBuffer buffer, final int fragment, final int length)
        throws IOException
    {
        if (BatchFlyweight.isPointToPoint(sequence) || !FragmentFlyweight.isValid(buffer, fragment, length, sequence))
        {
            return true;
        }

        final long first = sequence - FragmentFlyweight.distance(buffer, fragment);
        final SegmentSelector.Range range = segments.next(origin, first);
        if (range != null)
        {
            extents.keySet().removeIf(extent -> extent.range.equals(range)); // An earlier scan may have failed.
            new Scan(range).read();
            segments.onScanned(range);
            return false;
        }

        for (Extent extent = find(origin, first); extent != null; extent = find(origin, first))
        {
            new Load(extent).read();
            extents.remove(extent);
        }
        return true;
    }

    private Extent find(final long origin, final long first)
    {
        final Extent extent = extents.ceilingKey(probe.identify(origin, first, SegmentSelector.Range.EMPTY));
        return extent != null && extent.origin == origin && extent.first == first ? extent : null;
    }

    /** The positions between which one segment contains fragments of one message. */
    private static final class Extent implements Comparable<Extent>
    {
        private long origin;
        private long first;
        private SegmentSelector.Range range;
        private long from;
        private long to;
        private int storedLength;

        private Extent identify(final long newOrigin, final long newFirst, final SegmentSelector.Range newRange)
        {
            origin = newOrigin;
            first = newFirst;
            range = newRange;
            return this;
        }

        @Override
        public int compareTo(final Extent other)
        {
            if (origin != other.origin)
            {
                return Long.compare(origin, other.origin);
            }
            return first != other.first ? Long.compare(first, other.first) : Long.compare(range.to(), other.range.to());
        }
    }

    private final class Scan extends FragmentScan
    {
        private final SegmentSelector.Range range;

        private Scan(final SegmentSelector.Range range)
        {
            super(directory, range.from(), range.to(), listener);
            this.range = range;
        }

        @Override
        void onFragment(
            final long origin, final long sequence, final DirectBuffer buffer, final int fragment, final int length)
        {
            final long first = sequence - FragmentFlyweight.distance(buffer, fragment);
            Extent extent = extents.get(probe.identify(origin, first, range));
            if (extent == null)
            {
                if (extents.size() == MAX_EXTENTS)
                {
                    final Extent evicted = extents.pollFirstEntry().getKey();
                    listener.onIncomplete(evicted.origin, evicted.first, evicted.first);
                }
                extent = new Extent().identify(origin, first, range);
                extent.from = recordPosition();
                extents.put(extent, extent);
            }

            extent.to = fragmentPosition() + 1;
            extent.storedLength += length - FragmentFlyweight.HEADER_LENGTH;
            if (extent.storedLength >= FragmentFlyweight.messageLength(buffer, fragment))
            {
                extents.remove(extent);
            }
        }
    }

    private final class Load extends FragmentScan
    {
        private final Extent extent;

        private Load(final Extent extent)
        {
            super(directory, extent.from, extent.to, listener);
            this.extent = extent;
        }

        @Override
        void onFragment(
            final long origin, final long sequence, final DirectBuffer buffer, final int fragment, final int length)
        {
            if (origin == extent.origin && sequence - FragmentFlyweight.distance(buffer, fragment) == extent.first &&
                assembler.add(origin, sequence, buffer, fragment, length))
            {
                assembler.release(); // The message was complete before the start, so the caller's fragment is surplus.
            }
        }
    }
}
