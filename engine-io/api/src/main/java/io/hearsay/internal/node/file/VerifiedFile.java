package io.hearsay.internal.node.file;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;

import io.hearsay.OpenFile;
import org.jspecify.annotations.NullMarked;

import static io.hearsay.internal.node.file.Manifest.CHUNK_LENGTH;

/** Implements {@link OpenFile} on a replica that the caller has retained. */
@NullMarked
final class VerifiedFile implements OpenFile
{
    private final Replica replica;
    private final IntConsumer onDamagedChunk;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private final class ChunkStream extends InputStream
    {
        private final byte[] chunk = new byte[(int)Math.min(CHUNK_LENGTH, length())];
        private int loadedIndex = -1;
        private long position;

        ChunkStream(final long position)
        {
            this.position = position;
        }

        @Override
        public int read() throws IOException
        {
            return position == length() ? -1 : Byte.toUnsignedInt(load()[(int)(position++ % CHUNK_LENGTH)]);
        }

        @Override
        public int read(final byte[] target, final int offset, final int length) throws IOException
        {
            Objects.checkFromIndexSize(offset, length, target.length);
            if (length == 0)
            {
                return 0;
            }
            if (position == length())
            {
                return -1;
            }
            final int start = (int)(position % CHUNK_LENGTH);
            final int count = (int)Math.min(Math.min(length, CHUNK_LENGTH - start), length() - position);
            System.arraycopy(load(), start, target, offset, count);
            position += count;
            return count;
        }

        private byte[] load() throws IOException
        {
            final int index = (int)(position / CHUNK_LENGTH);
            if (isClosed.get())
            {
                throw new IOException("The file \"" + name() + "\" is closed.");
            }
            if (index != loadedIndex && !replica.tryReadVerified(index, chunk))
            {
                if (Thread.currentThread().isInterrupted())
                {
                    throw new InterruptedIOException("Reading the file \"" + name() + "\" was interrupted.");
                }
                onDamagedChunk.accept(index);
                throw new IOException("The file \"" + name() + "\" is damaged after byte " +
                    (long)index * CHUNK_LENGTH + " of " + path() + ". The store is repairing it. Open it again.");
            }
            loadedIndex = index;
            return chunk;
        }
    }

    VerifiedFile(final Replica replica, final IntConsumer onDamagedChunk)
    {
        this.replica = replica;
        this.onDamagedChunk = onDamagedChunk;
    }

    @Override
    public InputStream stream(final long offset)
    {
        if (offset < 0 || offset > length())
        {
            throw new IllegalArgumentException("Invalid offset " + offset + ": expected 0 to " + length() + ".");
        }
        return new ChunkStream(offset);
    }

    @Override
    public void close()
    {
        if (isClosed.compareAndSet(false, true))
        {
            replica.release();
        }
    }

    @Override
    public Path path()
    {
        return replica.path();
    }

    @Override
    public String name()
    {
        return replica.name();
    }

    @Override
    public String version()
    {
        return replica.version();
    }

    @Override
    public long length()
    {
        return replica.length();
    }

    @Override
    public Instant writtenAt()
    {
        return replica.writtenAt();
    }

    @Override
    public String toString()
    {
        return replica.toString();
    }
}
