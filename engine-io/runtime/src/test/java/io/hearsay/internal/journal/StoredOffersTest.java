package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

import io.hearsay.internal.core.spi.MessageJournal.StoredOffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class StoredOffersTest
{
    @TempDir
    Path directory;

    @Test
    void shouldRestoreTheLatestOfferOfEachUnfinishedStream() throws IOException
    {
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.open();
            List.of(offer(1, 10), offer(2, 10), offer(1, 20)).forEach(fixture.journal::storeOffer);
            fixture.journal.removeOffer(2);
        }

        assertEquals(List.of(offer(1, 20)), restore());
    }

    @Test
    void shouldDisplaceTheFirstStreamWhenFull() throws IOException
    {
        final List<StoredOffer> offers =
            LongStream.rangeClosed(0, StoredOffers.MAX_COUNT).mapToObj(origin -> offer(origin, 10)).toList();
        store(offers);

        assertEquals(offers.subList(1, offers.size()), restore());
    }

    @Test
    void shouldOpenDespiteMutatedContentsWithACorrectChecksum() throws IOException
    {
        store(List.of(offer(1, 10)));
        final Path file = directory.resolve(StoredOffers.FILE_NAME);
        final byte[] original = Files.readAllBytes(file);
        final int length = original.length - Integer.BYTES;
        final Random random = new Random(1);
        for (int at = Long.BYTES + Integer.BYTES; at < length; at++) // An unknown version is refused instead.
        {
            final byte[] bytes = Arrays.copyOf(original, original.length);
            bytes[at] ^= (byte)random.nextInt(1, 256);
            final CRC32C crc = new CRC32C();
            crc.update(bytes, 0, length);
            Files.write(file, ByteBuffer.wrap(bytes).putInt(length, (int)crc.getValue()).array());

            assertTrue(restore().size() <= (Files.exists(file) ? 1 : 0), "Offset " + at);
        }
    }

    private void store(final List<StoredOffer> offers) throws IOException
    {
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.open();
            offers.forEach(fixture.journal::storeOffer);
        }
    }

    private List<StoredOffer> restore() throws IOException
    {
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.open();
            return fixture.journal.storedOffers();
        }
    }

    private static StoredOffer offer(final long origin, final long upTo)
    {
        return new StoredOffer(origin, upTo, 7, "10.0.0.7:7400");
    }
}
