package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;

import io.hearsay.internal.status.EngineHeadline;
import io.hearsay.internal.status.EngineStatus;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * Declares the options that select the engine on which a command operates.
 */
final class EngineTarget
{
    @Option(
        names = {"--directory", "--dir"}, paramLabel = "DIR", scope = ScopeType.INHERIT,
        description = "Engine directory. Default: the current user's only engine in the default location.")
    private String directory;

    @Option(
        names = {"--node-name", "--node"}, paramLabel = "NAME", scope = ScopeType.INHERIT,
        description = "Select the engine by node name instead of by directory.")
    private String nodeName;

    boolean isGiven()
    {
        return directory != null || nodeName != null;
    }

    /** Returns the directory of a running engine, or throws {@link IllegalStateException} if none is found. */
    Path running() throws IOException
    {
        return EngineLocator.fromSystemProperties().chooseRunning(directory, nodeName);
    }

    /** Works like {@link #running()} for a command that only reads files, and warns if their engine has stopped. */
    Path forReading(final PrintWriter err) throws IOException
    {
        final Path path = running();
        try (EngineStatus status = EngineStatus.open(path))
        {
            Terminal.reportUnlessRunning(err, EngineHeadline.of(status, System.currentTimeMillis()));
        }
        return path;
    }

    /**
     * Returns the directory of the selected engine, which may have terminated. If the user specified no engine, a
     * running engine is preferred.
     */
    Path runningOrTerminated() throws IOException
    {
        return EngineLocator.fromSystemProperties().chooseRunningOrTerminated(directory, nodeName);
    }
}
