package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

import io.hearsay.internal.crypto.identity.Identity;
import io.hearsay.internal.crypto.identity.TrustList;
import io.hearsay.internal.crypto.keys.KeyFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes a new key file. */
@Command(
    name = "keygen",
    mixinStandardHelpOptions = true,
    description = {
        "Generate a cluster key, an operator key or a node identity.",
        "The key file is readable only by its owner. An existing file is never overwritten."})
final class KeygenCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Option(
        names = "--identity",
        description = {
            "Generate a node identity and print its public key for 'hearsay trust add'.",
            "If FILE already exists, only print its public key."})
    private boolean isIdentity;

    @Parameters(paramLabel = "FILE", description = "Key file to create.")
    private Path file;

    @Override
    public Integer call() throws IOException
    {
        if (!isIdentity || Files.notExists(file))
        {
            KeyFile.generate(file);
            Terminal.report(spec.commandLine().getErr(), "Wrote a new key to " + file);
        }
        if (isIdentity)
        {
            printPublicKey();
        }
        return 0;
    }

    private void printPublicKey() throws IOException
    {
        final PrintWriter out = spec.commandLine().getOut();
        try (Identity identity = Identity.read(file))
        {
            out.println(TrustList.format(identity.publicKey()));
        }
        out.flush();
    }
}
