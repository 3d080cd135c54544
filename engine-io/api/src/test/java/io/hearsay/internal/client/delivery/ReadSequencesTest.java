package io.hearsay.internal.client.delivery;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ReadSequencesTest
{
    @Test
    void shouldEvictOnlyPublishersThatHaveNotBeenReadRecently()
    {
        final ReadSequences sequences = new ReadSequences();
        for (long nodeId = 1; nodeId <= 3 * ReadSequences.MIN_PUBLISHERS; nodeId++)
        {
            sequences.put(nodeId, nodeId + 7);

            final long oldestId = Math.max(1, nodeId - ReadSequences.MIN_PUBLISHERS + 1);
            assertEquals(oldestId + 7, sequences.get(oldestId));
        }

        assertEquals(ReadSequences.NONE, sequences.get(1));
    }
}
