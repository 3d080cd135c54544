package io.hearsay.internal.aeron;

import java.io.File;
import java.nio.MappedByteBuffer;

import io.aeron.Aeron;
import io.aeron.CncFileDescriptor;
import org.agrona.BufferUtil;
import org.agrona.IoUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;

/**
 * Maps a media driver's command-and-control (CnC) file to detect a driver shutdown sooner than the Aeron client does.
 */
final class CncMapping implements AutoCloseable
{
    private final MappedByteBuffer file;
    private final ManyToOneRingBuffer toDriver;
    private boolean isClosed;

    private CncMapping(final MappedByteBuffer file, final UnsafeBuffer metaData)
    {
        this.file = file;
        toDriver = new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(file, metaData));
    }

    /** Maps the CnC file of an active media driver. Returns null if the driver is absent or still starting. */
    static CncMapping ofActiveDriver(final File directory, final long timeoutMs, final EpochClock clock)
    {
        final File path = new File(directory, CncFileDescriptor.CNC_FILE);
        if (path.length() <= CncFileDescriptor.META_DATA_LENGTH)
        {
            return null;
        }

        final MappedByteBuffer file = IoUtil.mapExistingFile(path, CncFileDescriptor.CNC_FILE);
        CncMapping mapping = null;
        try
        {
            final UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(file);
            final int version = metaData.getIntVolatile(CncFileDescriptor.cncVersionOffset(0));
            if (version != 0 && CncFileDescriptor.isCncFileLengthSufficient(metaData, file.capacity()))
            {
                CncFileDescriptor.checkVersion(version);
                final CncMapping candidate = new CncMapping(file, metaData);
                mapping = clock.time() - candidate.toDriver.consumerHeartbeatTime() <= timeoutMs ? candidate : null;
            }
            return mapping;
        }
        finally
        {
            if (mapping == null)
            {
                BufferUtil.free(file);
            }
        }
    }

    boolean isDriverClosed()
    {
        return toDriver.consumerHeartbeatTime() == Aeron.NULL_VALUE;
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            BufferUtil.free(file);
        }
    }
}
