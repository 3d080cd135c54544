package io.hearsay.internal.node.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.function.IntConsumer;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import static io.hearsay.internal.node.file.Manifest.CHUNK_LENGTH;

/**
 * A request to a holder's endpoint. Every response also lists the chunks that the holder has.
 * <pre>
 *  Request:  kind (1), index (4), version in ASCII
 *  Response: data length (4), data, bitmap of the holder's chunks
 * </pre>
 */
@NullMarked
record ChunkRequest(int kind, int index, String version)
{
    /** Requests only the bitmap. */
    static final int BITMAP = 0;
    /** Requests a page of the hash list, which has the length of a chunk. */
    static final int HASHES = 1;
    static final int CHUNK = 2;
    /** Reports that a chunk from this holder did not match its hash. */
    static final int DAMAGED = 3;
    static final int DATA_OFFSET = Integer.BYTES;

    private static final int HEADER_LENGTH = 1 + Integer.BYTES;

    /** A response whose data starts at {@link #DATA_OFFSET}, and is empty if the holder does not have it. */
    record Response(byte[] bytes, int dataLength, BitSet chunks)
    {
        /** Reads a response, and returns null if it is malformed. */
        static @Nullable Response decode(final byte[] bytes)
        {
            final ByteBuffer buffer = ByteBuffer.wrap(bytes);
            final int length = bytes.length < DATA_OFFSET ? -1 : buffer.getInt();
            if (length < 0 || length > buffer.remaining())
            {
                return null;
            }
            return new Response(bytes, length, BitSet.valueOf(buffer.position(DATA_OFFSET + length)));
        }
    }

    static String endpointName(final String store, final long holderId)
    {
        return Catalog.PREFIX + store + "." + HexFormat.of().toHexDigits(holderId);
    }

    /** Reads a request. A malformed request refers to no version. */
    static ChunkRequest decode(final byte[] bytes)
    {
        if (bytes.length < HEADER_LENGTH)
        {
            return new ChunkRequest(BITMAP, 0, "");
        }
        return new ChunkRequest(bytes[0], ByteBuffer.wrap(bytes).getInt(1),
            new String(bytes, HEADER_LENGTH, bytes.length - HEADER_LENGTH, StandardCharsets.US_ASCII));
    }

    byte[] encode()
    {
        return ByteBuffer.allocate(HEADER_LENGTH + version.length())
            .put((byte)kind).putInt(index).put(version.getBytes(StandardCharsets.US_ASCII)).array();
    }

    /**
     * Builds the response. A chunk is sent unchecked, because the requester has to check it anyway.
     *
     * @param onSuspectChunk receives the index of a chunk that may be damaged.
     */
    byte[] respond(final @Nullable Replica replica, final IntConsumer onSuspectChunk)
    {
        if (replica == null || index < 0)
        {
            return new byte[DATA_OFFSET];
        }
        final byte[] bitmap = replica.chunks().toByteArray();
        final long pageOffset = (long)index * CHUNK_LENGTH;
        if (kind == HASHES && pageOffset < replica.hashes().length)
        {
            final int length = (int)Math.min(CHUNK_LENGTH, replica.hashes().length - pageOffset);
            final byte[] response = allocate(length, bitmap);
            System.arraycopy(replica.hashes(), (int)pageOffset, response, DATA_OFFSET, length);
            return response;
        }
        if (kind == CHUNK && replica.has(index))
        {
            try
            {
                final byte[] response = allocate(replica.manifest().chunkLength(index), bitmap);
                replica.read(index, response, DATA_OFFSET);
                return response;
            }
            catch (final IOException _)
            {
                onSuspectChunk.accept(index);
            }
        }
        if (kind == DAMAGED && replica.has(index))
        {
            onSuspectChunk.accept(index);
        }
        return allocate(0, bitmap);
    }

    private static byte[] allocate(final int dataLength, final byte[] bitmap)
    {
        return ByteBuffer.allocate(DATA_OFFSET + dataLength + bitmap.length)
            .putInt(dataLength).put(DATA_OFFSET + dataLength, bitmap).array();
    }
}
