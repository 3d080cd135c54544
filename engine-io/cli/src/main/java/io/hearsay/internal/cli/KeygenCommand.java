package io.hearsay.internal.cli;

import io.hearsay.internal.crypto.keys.KeyFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** Writes a new key file. */
@Command(
    name = "keygen",
    mixinStandardHelpOptions = true,
    description = {
        "Generate a cluster key.",
        "The key file is readable only by its owner. An existing file is never overwritten."})
final class KeygenCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "FILE", description = "Key file to create.")
    private Path file;

    @Override
    public Integer call() throws IOException
    {
        KeyFile.generate(file);
        Terminal.report(spec.commandLine().getErr(), "Wrote a new key to " + file);
        return 0;
    }
}
