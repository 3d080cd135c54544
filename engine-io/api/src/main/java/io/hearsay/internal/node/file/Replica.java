package io.hearsay.internal.node.file;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.StoredFile;
import org.jspecify.annotations.NullMarked;

import static io.hearsay.internal.node.file.Manifest.CHUNK_LENGTH;
import static io.hearsay.internal.node.file.Manifest.HASH_LENGTH;

/**
 * The local copy of one version, which may be incomplete. Any thread may read and retain it, but only the agent's
 * thread changes it. Each access opens the file, because an interrupt would close a shared channel.
 */
@NullMarked
final class Replica implements StoredFile
{
    /** Lets the disk work during the transfer, and limits the time for which the final sync blocks the agent. */
    private static final int CHUNKS_PER_SYNC = 64;

    private final StoreDirectory directory;
    private final Manifest manifest;
    private final byte[] hashes;
    @GuardedBy("this")
    private final BitSet chunks = new BitSet();
    /** Counts the store, the listeners and the open files. The data file is deleted at zero. */
    @GuardedBy("this")
    private int referenceCount = 1;
    /** The number of chunks that have been compared with their hashes, because their state on disk was unknown. */
    private int scannedCount;
    private int writeCount;

    Replica(final StoreDirectory directory, final Manifest manifest, final byte[] hashes)
    {
        this.directory = directory;
        this.manifest = manifest;
        this.hashes = hashes;
    }

    Manifest manifest()
    {
        return manifest;
    }

    /** Returns the hash list, which the caller must not modify. */
    byte[] hashes()
    {
        return hashes;
    }

    synchronized BitSet chunks()
    {
        return (BitSet)chunks.clone();
    }

    synchronized boolean has(final int index)
    {
        return chunks.get(index);
    }

    synchronized boolean hasChunks()
    {
        return !chunks.isEmpty();
    }

    synchronized boolean isComplete()
    {
        return chunks.nextClearBit(0) == manifest.chunkCount();
    }

    synchronized long receivedLength()
    {
        return Math.min(length(), (long)chunks.cardinality() * CHUNK_LENGTH);
    }

    /** Records that the data file is known to be complete. */
    synchronized void markComplete()
    {
        scannedCount = manifest.chunkCount();
        chunks.set(0, scannedCount);
    }

    /** Discards all knowledge of the data file, which must then be scanned again. */
    synchronized void markUnknown()
    {
        scannedCount = 0;
        chunks.clear();
    }

    boolean needsScan()
    {
        return scannedCount < manifest.chunkCount();
    }

    /** Checks the next chunk on disk. The scan ends early at the end of the data file. */
    void scanNext(final byte[] buffer) throws IOException
    {
        if ((long)scannedCount * CHUNK_LENGTH >= path().toFile().length())
        {
            scannedCount = manifest.chunkCount();
            return;
        }
        if (tryReadVerified(scannedCount, buffer))
        {
            add(scannedCount);
        }
        scannedCount++;
    }

    /** Reads a chunk, and returns false if it is missing or damaged. Throws if the file cannot be opened right now. */
    boolean tryReadVerified(final int index, final byte[] buffer) throws IOException
    {
        try (FileChannel channel = FileChannel.open(path()))
        {
            try
            {
                read(channel, index, buffer, 0);
            }
            catch (final IOException _)
            {
                return false;
            }
            return matches(index, buffer, 0, manifest.chunkLength(index));
        }
        catch (final NoSuchFileException _)
        {
            return false;
        }
    }

    /** Reads a chunk without checking it. */
    void read(final int index, final byte[] buffer, final int offset) throws IOException
    {
        try (FileChannel channel = FileChannel.open(path()))
        {
            read(channel, index, buffer, offset);
        }
    }

    private void read(final FileChannel channel, final int index, final byte[] buffer, final int offset)
        throws IOException
    {
        final ByteBuffer target = ByteBuffer.wrap(buffer, offset, manifest.chunkLength(index)).slice();
        while (target.hasRemaining())
        {
            if (channel.read(target, (long)index * CHUNK_LENGTH + target.position()) < 0)
            {
                throw new EOFException(path() + " is truncated.");
            }
        }
    }

    boolean matches(final int index, final byte[] bytes, final int offset, final int length)
    {
        return length == manifest.chunkLength(index) && hashEquals(index, Manifest.hash(bytes, offset, length), 0);
    }

    /** Returns true if another version has the same chunk at the same position. */
    boolean canReuse(final Replica other, final int index)
    {
        return other.has(index) && hashEquals(index, other.hashes, index * HASH_LENGTH);
    }

    private boolean hashEquals(final int index, final byte[] other, final int offset)
    {
        final int start = index * HASH_LENGTH;
        return Arrays.equals(hashes, start, start + HASH_LENGTH, other, offset, offset + HASH_LENGTH);
    }

    /** Stores a chunk that the caller has checked. */
    void write(final int index, final byte[] bytes, final int offset) throws IOException
    {
        final ByteBuffer chunk = ByteBuffer.wrap(bytes, offset, manifest.chunkLength(index));
        directory.writeData(manifest, (long)index * CHUNK_LENGTH, chunk, !hasChunks());
        add(index);
        if (++writeCount % CHUNKS_PER_SYNC == 0)
        {
            sync();
        }
    }

    private synchronized void add(final int index)
    {
        chunks.set(index);
    }

    void sync() throws IOException
    {
        try
        {
            directory.syncData(manifest);
        }
        catch (final IOException ex)
        {
            // The kernel may keep the unwritten pages as clean, so neither a scan nor another sync proves anything.
            if (writeCount > 0)
            {
                markUnknown();
                directory.delete(path());
            }
            throw ex;
        }
    }

    /** Keeps the data file until {@link #release()}. Returns false if it has been deleted. */
    synchronized boolean tryRetain()
    {
        return referenceCount > 0 && ++referenceCount > 0;
    }

    void release()
    {
        synchronized (this)
        {
            if (--referenceCount > 0)
            {
                return;
            }
        }
        directory.delete(path());
    }

    @Override
    public Path path()
    {
        return directory.dataPath(manifest);
    }

    @Override
    public String name()
    {
        return manifest.name();
    }

    @Override
    public String version()
    {
        return manifest.version();
    }

    @Override
    public long length()
    {
        return manifest.length();
    }

    @Override
    public Instant writtenAt()
    {
        return manifest.writtenAt();
    }

    @Override
    public String toString()
    {
        return manifest.toString();
    }
}
