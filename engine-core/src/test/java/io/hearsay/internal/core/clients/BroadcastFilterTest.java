package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.rings.SelectionDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BroadcastFilterTest
{
    private static final int TOPIC = TopicPrefix.FIRST_NUMBER + 1;
    private static final int ENTRY = BatchFlyweight.HEADER_LENGTH;
    private static final int PAYLOAD = ENTRY + BatchFlyweight.ENTRY_HEADER_LENGTH;
    private static final int FRAGMENT_LENGTH = 500;

    private final UnsafeBuffer selection = new UnsafeBuffer(new byte[SelectionDescriptor.LENGTH]);
    private final UnsafeBuffer log = new UnsafeBuffer(new byte[1024]);
    private final BroadcastFilter filter = new BroadcastFilter(selection, log);

    @Test
    void shouldLetTheFirstFragmentDecideForTheWholeMessage()
    {
        assertFalse(acceptsFragment(1, 10, 0));
        select(true);
        assertFalse(acceptsFragment(1, 10, 1));
        assertTrue(acceptsFragment(1, 12, 0));
        select(false);
        assertTrue(acceptsFragment(1, 12, 1));
    }

    /** The delivery looks ahead, and starts again if the ring is full. */
    @Test
    void shouldAcceptAFragmentAgainAfterSkippingTheNextMessage()
    {
        select(true);
        assertTrue(acceptsFragment(1, 10, 0));
        select(false);
        assertFalse(acceptsFragment(1, 12, 0));
        assertTrue(acceptsFragment(1, 10, 1));

        select(true);
        assertTrue(acceptsFragment(1, 12, 0));
        assertTrue(acceptsFragment(1, 12, 1));
    }

    @Test
    void shouldPassTheRestOfSkippedMessagesOnceThereAreTooManyOrigins()
    {
        for (int origin = 1; origin <= BroadcastFilter.MAX_ORIGINS; origin++)
        {
            assertFalse(acceptsFragment(origin, 10, 0));
        }
        assertFalse(acceptsFragment(1, 10, 1));

        assertFalse(acceptsFragment(BroadcastFilter.MAX_ORIGINS + 1, 10, 0));
        assertTrue(acceptsFragment(1, 10, 1));
    }

    @Test
    void shouldReadNothingBeyondTheNameWhateverLengthsTheClientSelects()
    {
        final UnsafeBuffer exact = new UnsafeBuffer(new byte[PAYLOAD + 4]);
        BatchFlyweight.putHeader(exact, 0, 1, 1, TOPIC, 0, 1);
        BatchFlyweight.entryLength(exact, ENTRY, 4);
        selection.setMemory(0, SelectionDescriptor.HASHES_OFFSET, (byte)-1);

        for (int nameLength = 0; nameLength < 256; nameLength++)
        {
            exact.putByte(PAYLOAD, (byte)nameLength);
            assertFalse(new BroadcastFilter(selection, exact).accepts(0, 0, ENTRY));
        }
    }

    private void select(final boolean isSelected)
    {
        final int bit = SelectionDescriptor.topicBit(TOPIC);
        selection.putLong(SelectionDescriptor.wordOffset(bit), isSelected ? 1L << bit : 0);
    }

    private boolean acceptsFragment(final long origin, final long firstSequence, final int distance)
    {
        BatchFlyweight.putHeader(log, 0, origin, firstSequence + distance, TOPIC, 0, 1);
        BatchFlyweight.entryLength(log, ENTRY, FragmentFlyweight.HEADER_LENGTH + FRAGMENT_LENGTH);
        BatchFlyweight.markFragment(log, ENTRY);
        FragmentFlyweight.putHeader(log, PAYLOAD, distance, distance * FRAGMENT_LENGTH, 2 * FRAGMENT_LENGTH);
        return filter.accepts(0, 0, ENTRY);
    }
}
