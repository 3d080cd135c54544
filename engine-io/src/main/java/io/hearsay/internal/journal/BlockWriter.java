package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Writes the initial contents of a new journal segment, which reserves disk space before the file is mapped. Tests
 * substitute a failing implementation to simulate a full disk.
 */
@FunctionalInterface
interface BlockWriter
{
    void write(FileChannel channel, ByteBuffer block, long position) throws IOException;

    static void writeFully(final FileChannel channel, final ByteBuffer block, final long position) throws IOException
    {
        long at = position;
        while (block.hasRemaining())
        {
            at += channel.write(block, at);
        }
    }
}
