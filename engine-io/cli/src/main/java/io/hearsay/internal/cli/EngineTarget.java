package io.hearsay.internal.cli;

import java.io.IOException;
import java.nio.file.Path;

import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Options that select the engine a command works with. */
final class EngineTarget
{
    @Option(
        names = "--dir", paramLabel = "DIR", scope = ScopeType.INHERIT,
        description = "directory of the engine; needed only if there are several here")
    private String directory;

    @Option(
        names = "--node", paramLabel = "NAME", scope = ScopeType.INHERIT,
        description = "name of the engine's node, instead of its directory")
    private String nodeName;

    boolean isGiven()
    {
        return directory != null || nodeName != null;
    }

    /** Directory of a running engine, to connect to; an IllegalStateException if there is none. */
    Path running() throws IOException
    {
        return EngineChoice.ofThisMachine().chooseRunning(directory, nodeName);
    }

    /** Directory of an engine to read from: a running one, or else the only dead one. */
    Path deadOrAlive() throws IOException
    {
        return EngineChoice.ofThisMachine().chooseDeadOrAlive(directory, nodeName);
    }
}
