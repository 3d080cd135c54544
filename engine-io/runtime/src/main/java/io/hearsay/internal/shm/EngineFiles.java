package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.file.Path;

import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Host;
import org.agrona.CloseHelper;

/**
 * The directory and the files of a new engine. Only other processes need them, so the engine uses private memory if the
 * directory has too little space, or if the default directory is unusable. Any other failure of a directory that the
 * user has chosen is a configuration error.
 *
 * @param failure the reason why the engine uses private memory, or null.
 */
public record EngineFiles(EngineDirectory directory, EngineFile file, TableFile table, IOException failure)
    implements AutoCloseable
{
    public static EngineFiles create(final Host host, final Path path, final EngineInfo info, final int tableLength)
        throws IOException
    {
        final long hashSeed = host.random();
        final long requiredSpace = EngineFile.length(info) + TableFile.requiredSpace(tableLength);
        final Disk disk = host.disk(path);
        EngineDirectory directory = null;
        TableFile table = null;
        try
        {
            directory = EngineDirectory.claim(path);
            if (disk.usableSpace(path) < requiredSpace)
            {
                throw new IOException(
                    "It needs " + requiredSpace + " bytes, and " + disk.usableSpace(path) + " are available");
            }
            table = TableFile.create(disk, path, tableLength, hashSeed);
            return new EngineFiles(directory, EngineFile.create(disk, path, info), table, null);
        }
        catch (final IOException ex)
        {
            final boolean isClaimed = directory != null;
            CloseHelper.quietCloseAll(table, directory);
            if (!isClaimed && !EngineDirectory.isDefault(path))
            {
                throw ex;
            }
            return new EngineFiles(
                EngineDirectory.unused(path),
                EngineFile.initialize(host.allocate(EngineFile.length(info)), info),
                TableFile.createPrivate(tableLength, hashSeed),
                ex);
        }
        catch (final RuntimeException | Error ex)
        {
            CloseHelper.quietCloseAll(table, directory);
            throw ex;
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(table, file, directory);
    }
}
