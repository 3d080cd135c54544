package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.file.Path;

import org.agrona.CloseHelper;

/**
 * A client's access to one run of an engine. Its memory stays readable after that engine has ended.
 *
 * @param local the engine if it is in the client's process, or else null.
 */
public record EngineHandle(Path directory, EngineFile file, TableFile table, LocalEngine local) implements AutoCloseable
{
    /** Maps the files of an engine in another process. */
    public static EngineHandle open(final Path directory) throws IOException
    {
        final EngineFile file = EngineDirectory.openEngine(directory);
        try
        {
            return new EngineHandle(directory, file, TableFile.openReadOnly(directory), null);
        }
        catch (final IOException | RuntimeException ex)
        {
            file.close();
            throw ex;
        }
    }

    /** Returns the directory of the engine's journal, or null if it has none. */
    public Path journal() throws IOException
    {
        return local == null ? EngineDirectory.journalOf(directory) : local.directory().journal();
    }

    /** Returns true if the engine has authorization rules, which is fixed at its start. */
    public boolean hasRules()
    {
        return local == null ? EngineDirectory.hasRules(directory) : local.directory().rules() != null;
    }

    /** Returns the engine's identity as one line, followed by its rules. A file is read up to a limit in bytes. */
    public String rules(final int maxLength) throws IOException
    {
        return local == null ? EngineDirectory.rulesOf(directory, maxLength) : local.directory().rules();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(table, file);
    }
}
