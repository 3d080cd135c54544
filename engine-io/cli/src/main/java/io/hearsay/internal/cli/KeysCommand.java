package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

import io.hearsay.EngineControl;
import io.hearsay.KeyStatus;
import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.keys.KeySource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Shows and changes the keys of a running engine. */
@Command(
    name = "keys",
    mixinStandardHelpOptions = true,
    description = {
        "Show and change the keys of a running node.",
        "It accepts packets under each of them, and sends under one.",
        "KEY is a key id, 8 hexadecimal digits, or a key file, which is read only for its id.",
        "The id depends on the name of the cluster: if yours has one, add --cluster NAME wherever a file is read for " +
            "its id."},
    footer = {
        "",
        "A cluster changes its key in three steps, each on every node before the next:",
        "  hearsay keygen new.key             once; then copy new.key to every node",
        "  hearsay keys add new.key           1. accept it everywhere",
        "  hearsay keys use new.key           2. send under it everywhere",
        "  hearsay keys                       until nothing arrives under the old one",
        "  hearsay keys remove old.key        3. forget the old one everywhere",
        "From then on start nodes with --key-file new.key; in between name both:",
        "  --key-file old.key,new.key         after step 1",
        "  --key-file new.key,old.key         after step 2"})
final class KeysCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Mixin
    private KeyringView view;

    @Option(
        names = "--cluster", paramLabel = "NAME", scope = ScopeType.INHERIT,
        description = "name of the cluster that a key file is for, default: hearsay.cluster")
    private String cluster;

    @Override
    public Integer call() throws IOException
    {
        return view.show(EngineControl::keys);
    }

    @Command(
        name = "list", mixinStandardHelpOptions = true,
        description = "Show the accepted keys, the one used for sending, and when packets arrived under each.")
    int list() throws IOException
    {
        return call();
    }

    @Command(
        name = "add", mixinStandardHelpOptions = true,
        description = {
            "Step 1: also accept packets under these keys. The node itself reads the files.",
            "Example: hearsay keys add new.key"})
    int add(
        @Parameters(paramLabel = "FILE", arity = "0..*", description = "key files, see keygen") final List<Path> files,
        @Option(
            names = "--passphrase-file", paramLabel = "FILE",
            description = "file whose first line is a passphrase") final Path passphraseFile) throws IOException
    {
        final List<Path> keyFiles = files == null ? List.of() : files;
        if (keyFiles.isEmpty() && passphraseFile == null)
        {
            throw new ParameterException(
                spec.subcommands().get("add"), "name a key FILE, or give --passphrase-file FILE");
        }

        return view.show(control ->
        {
            List<KeyStatus> entries = List.of();
            for (final Path file : keyFiles)
            {
                entries = control.addKey(file);
            }
            return passphraseFile == null ? entries : control.addPassphrase(passphraseFile);
        });
    }

    @Command(
        name = "reload", mixinStandardHelpOptions = true,
        description = {
            "Read the node's key files again, and also accept the keys that are new in them.",
            "Example, after the new key was written to the file of the old one: hearsay keys reload"})
    int reload() throws IOException
    {
        return view.show(EngineControl::reloadKeys);
    }

    @Command(
        name = "use", mixinStandardHelpOptions = true,
        description = {"Step 2: send under this key from now on.", "Example: hearsay keys use new.key"})
    int use(@Parameters(paramLabel = "KEY", description = "key id or key file") final String key)
        throws IOException
    {
        final String keyId = keyId(key);
        return view.show(control ->
        {
            requireAccepted(control.keys(), keyId, key);
            return control.useKey(keyId);
        });
    }

    @Command(
        name = "remove", mixinStandardHelpOptions = true,
        description = {
            "Step 3: no longer accept packets under this key.",
            "Refused if a packet under it was accepted within the last 10 s.",
            "Example: hearsay keys remove old.key"})
    int remove(
        @Parameters(paramLabel = "KEY", description = "key id or key file") final String key,
        @Option(names = "--force", description = "even if other nodes still use it") final boolean isForced)
        throws IOException
    {
        final String keyId = keyId(key);
        return view.show(control ->
        {
            requireAccepted(control.keys(), keyId, key);
            if (!isForced)
            {
                KeyringView.requireUnused(
                    "key " + keyId, control.keys(), entry -> entry.keyId().equals(keyId));
            }
            return control.removeKey(keyId);
        });
    }

    @Command(
        name = "id", mixinStandardHelpOptions = true,
        description = {
            "Print the ids of the keys in key files, without an engine: nodes with the same id have the same key.",
            "Example: hearsay keys id cluster.key --cluster prod"})
    int id(@Parameters(paramLabel = "FILE", arity = "1..*", description = "key files") final List<Path> files)
        throws IOException
    {
        if (view.isEngineGiven())
        {
            throw new ParameterException(
                spec.subcommands().get("id"), "keys id asks no engine: leave out --dir and --node");
        }

        final PrintWriter out = spec.commandLine().getOut();
        for (final Path file : files)
        {
            final String id = idOf(file);
            out.println(view.isJson() ? Json.object("key", id, "file", file) : id + "  " + file);
        }
        out.flush();
        return 0;
    }

    private static void requireAccepted(final List<KeyStatus> entries, final String keyId, final String key)
    {
        if (entries.stream().noneMatch(entry -> entry.keyId().equals(keyId)))
        {
            throw new IllegalArgumentException("the node does not accept key " + keyId +
                (ClusterKey.isId(key) ? ": 'hearsay keys' lists those it accepts" :
                " of " + key + ": add it first, or give the --cluster NAME that the node was started with"));
        }
    }

    private String keyId(final String key) throws IOException
    {
        if (ClusterKey.isId(key))
        {
            return ClusterKey.format(ClusterKey.parseId(key));
        }
        if (!Files.exists(Path.of(key)))
        {
            throw new IllegalArgumentException(
                "'" + key + "' is neither a key id (8 hexadecimal digits) nor a key file");
        }

        return idOf(Path.of(key));
    }

    private String idOf(final Path file) throws IOException
    {
        final String name = cluster != null ? cluster : System.getProperty(EngineProperty.CLUSTER.key(), "");
        try (ClusterKey key = KeySource.keyFile(file).read(name.trim()))
        {
            return ClusterKey.format(key.id());
        }
    }
}
