package io.hearsay.examples.demo;

import java.util.BitSet;

/**
 * Checks that each numbered message of a stream arrives exactly once and unchanged.
 */
final class DeliveryCheck
{
    private final String stream;
    private final int expected;
    private final BitSet received;
    private int count;

    DeliveryCheck(final String stream, final int expected)
    {
        this.stream = stream;
        this.expected = expected;
        received = new BitSet(expected);
    }

    void onMessage(final long number, final boolean isUnchanged)
    {
        if (number < 0 || number >= expected || !isUnchanged)
        {
            throw new DemoFailure(stream + ": message " + number + " does not match any published message");
        }
        if (received.get((int)number))
        {
            throw new DemoFailure(stream + ": message " + number + " arrived twice");
        }

        received.set((int)number);
        count++;
    }

    int count()
    {
        return count;
    }
}
