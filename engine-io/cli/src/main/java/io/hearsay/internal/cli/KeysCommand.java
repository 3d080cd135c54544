package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

import io.hearsay.engine.EngineControl;
import io.hearsay.engine.KeyStatus;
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
        "List and rotate the cluster keys of a running node.",
        "The node accepts packets encrypted with any of its keys and sends with one key.",
        "KEY is a key ID (8 hexadecimal digits) or a key file from which the ID is computed.",
        "Key IDs depend on the cluster name. For a named cluster, specify --cluster when KEY is a file."},
    footer = {
        "",
        "Key rotation has three steps. Complete each step on all nodes before the next:",
        "  hearsay keygen new.key             Run once and copy the file to all nodes.",
        "  hearsay keys add new.key           1. Accept the new key.",
        "  hearsay keys use new.key           2. Send with the new key.",
        "  hearsay keys                       Check that the old key is unused.",
        "  hearsay keys remove old.key        3. Remove the old key.",
        "Then start nodes with --key-file new.key. During the rotation, list both keys:",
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
        description = "Cluster name for computing key IDs. Default: the hearsay.cluster property.")
    private String cluster;

    @Override
    public Integer call() throws IOException
    {
        return view.show(EngineControl::keys);
    }

    @Command(
        name = "list", mixinStandardHelpOptions = true,
        description = "List the accepted keys, the sending key and the last use of each key.")
    int list() throws IOException
    {
        return call();
    }

    @Command(
        name = "add", mixinStandardHelpOptions = true,
        description = {
            "Accept additional keys (step 1). The node's process must be able to read the files.",
            "Example: hearsay keys add new.key"})
    int add(
        @Parameters(paramLabel = "FILE", arity = "0..*",
            description = "Key files created by keygen.") final List<Path> files,
        @Option(
            names = "--passphrase-file", paramLabel = "FILE",
            description = "File whose first line is a passphrase.") final Path passphraseFile) throws IOException
    {
        final List<Path> keyFiles = files == null ? List.of() : files;
        if (keyFiles.isEmpty() && passphraseFile == null)
        {
            throw new ParameterException(
                spec.subcommands().get("add"), "Specify a key FILE or --passphrase-file FILE.");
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
            "Reread the node's key files and accept any new keys.",
            "Use this command after replacing the contents of a key file."})
    int reload() throws IOException
    {
        return view.show(EngineControl::reloadKeys);
    }

    @Command(
        name = "use", mixinStandardHelpOptions = true,
        description = {"Send with this key (step 2).", "Example: hearsay keys use new.key"})
    int use(@Parameters(paramLabel = "KEY", description = "Key ID or key file.") final String key)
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
            "Stop accepting this key (step 3).",
            "Fails if a packet encrypted with the key was accepted in the last 10 seconds.",
            "Example: hearsay keys remove old.key"})
    int remove(
        @Parameters(paramLabel = "KEY", description = "Key ID or key file.") final String key,
        @Option(names = "--force",
            description = "Remove the key even if other nodes still use it.") final boolean isForced)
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
            "Print the IDs of key files, to compare keys without revealing them. No engine is needed.",
            "Example: hearsay keys id cluster.key --cluster prod"})
    int id(@Parameters(paramLabel = "FILE", arity = "1..*", description = "Key files.") final List<Path> files)
        throws IOException
    {
        if (view.isEngineGiven())
        {
            throw new ParameterException(
                spec.subcommands().get("id"), "The 'keys id' command does not use an engine. Omit --dir and --node.");
        }

        final PrintWriter out = spec.commandLine().getOut();
        for (final Path file : files)
        {
            final String id = idOf(file);
            out.println(view.isJson() ? JsonLines.object("key", id, "file", file.toString()) : id + "  " + file);
        }
        out.flush();
        return 0;
    }

    private static void requireAccepted(final List<KeyStatus> entries, final String keyId, final String key)
    {
        if (entries.stream().noneMatch(entry -> entry.keyId().equals(keyId)))
        {
            throw new IllegalArgumentException("The node does not accept key " + keyId +
                (ClusterKey.isId(key) ? ". Run 'hearsay keys' to list the accepted keys." :
                " from " + key + ". Add the key first, or specify the node's cluster name with --cluster."));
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
                "'" + key + "' is neither a key ID (8 hexadecimal digits) nor an existing key file.");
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
