package io.hearsay.internal.journal;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.spi.MessageJournal.StoredOffer;
import io.hearsay.internal.shm.InvalidFileException;

import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * The messages that peers have offered and this node has yet to fetch, with one offer per stream. Only the agent thread
 * changes them. The contents of the {@link StateFile} are big-endian:
 * <pre>
 *  count (4)  offers
 *  offer:  origin (8)  sequence number (8)  node ID (8)  length (1)  address in ASCII
 * </pre>
 */
final class StoredOffers
{
    static final String FILE_NAME = "offers";

    /** A further stream displaces the one that was added first. */
    static final int MAX_COUNT = 512;

    final StateFile file;
    private final Map<Long, StoredOffer> offers = new LinkedHashMap<>();

    StoredOffers(final JournalContext context, final DamageReport damage) throws IOException
    {
        file = new StateFile(context, FILE_NAME, damage);
        if (!file.read(this::decode, "The node learns which messages it has missed from its peers."))
        {
            offers.clear();
        }
    }

    private void decode(final DataInputStream contents) throws IOException
    {
        final int count = contents.readInt();
        if (count > MAX_COUNT)
        {
            throw new InvalidFileException("It lists " + count + " offers.");
        }
        for (int i = 0; i < count; i++)
        {
            final StoredOffer offer = new StoredOffer(
                contents.readLong(), contents.readLong(), contents.readLong(),
                new String(contents.readNBytes(contents.readUnsignedByte()), US_ASCII));
            offers.put(offer.origin(), offer);
        }
    }

    List<StoredOffer> all()
    {
        return List.copyOf(offers.values());
    }

    void put(final StoredOffer offer)
    {
        offers.put(offer.origin(), offer);
        if (offers.size() > MAX_COUNT)
        {
            offers.remove(offers.keySet().iterator().next());
        }
        store();
    }

    void remove(final long origin)
    {
        offers.remove(origin);
        store();
    }

    private void store()
    {
        final ByteArrayOutputStream contents = new ByteArrayOutputStream();
        contents.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(offers.size()).array());
        for (final StoredOffer offer : offers.values())
        {
            final byte[] address = offer.address().getBytes(US_ASCII);
            contents.writeBytes(ByteBuffer.allocate(3 * Long.BYTES + 1 + address.length).putLong(offer.origin())
                .putLong(offer.upTo()).putLong(offer.peerId()).put((byte)address.length).put(address).array());
        }
        file.offer(contents.toByteArray());
    }
}
