package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.OptionText;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import io.hearsay.internal.keys.KeySource;
import io.hearsay.internal.keys.KeyTable;
import io.hearsay.internal.status.Amounts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Shows the IDs of the keys of a running engine or a key file. The output contains no key material. */
@Command(
    name = "keys",
    mixinStandardHelpOptions = true,
    description = {
        "List the cluster keys that a running node has loaded.",
        "The node accepts all keys in its key file, and sends with the first."},
    footer = {
        "",
        "Key rotation has three steps. Complete each step on all nodes before the next:",
        "  1. Append the new key to the key file.",
        "  2. Move the new key to the first line.",
        "  3. Remove the old key."})
final class KeysCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print one JSON object per line.")
    private boolean isJson;

    @Override
    public Integer call() throws IOException
    {
        final PrintWriter out = spec.commandLine().getOut();
        final Path directory = target.forReading(spec.commandLine().getErr());
        lines(KeyTable.read(directory), isJson, System.currentTimeMillis()).forEach(out::println);
        out.flush();
        return 0;
    }

    @Command(
        name = "id", mixinStandardHelpOptions = true,
        description = {
            "Print the IDs of the keys in key files, to compare keys without revealing them. No engine is needed.",
            "Example: hearsay keys id cluster.key --cluster prod"})
    int id(
        @Parameters(paramLabel = "FILE", arity = "1..*", description = "Key files.") final List<Path> files,
        @Option(
            names = "--cluster", paramLabel = "NAME",
            description = "Cluster name, on which key IDs depend. Default: the hearsay.cluster property.")
        final String cluster) throws IOException
    {
        if (target.isGiven())
        {
            throw new ParameterException(
                spec.subcommands().get("id"),
                "The 'keys id' command does not use an engine. Omit --directory and --node-name.");
        }

        final String name = OptionText.read(
            EngineProperty.CLUSTER,
            cluster != null ? cluster : System.getProperty(EngineProperty.CLUSTER.key(), "").trim());
        final PrintWriter out = spec.commandLine().getOut();
        for (final Path file : files)
        {
            for (final ClusterKey key : KeySource.keyFile(file).read(name))
            {
                final String id = ClusterKey.format(key.id());
                key.close();
                out.println(isJson ? JsonLines.object("key", id, "file", file.toString()) : id + "  " + file);
            }
        }
        out.flush();
        return 0;
    }

    /** Formats one row per key and algorithm. */
    static List<String> lines(final List<KeyringEntry> entries, final boolean isJson, final long nowMs)
    {
        if (isJson)
        {
            return entries.stream().map(KeysCommand::json).toList();
        }

        return new ReportTable<KeyringEntry>()
            .text("key", entry -> ClusterKey.format(entry.keyId()))
            .text("algorithm", entry -> entry.algorithm().label())
            .text("sending", entry -> entry.isSending() ? "yes" : "")
            .number("accepted", KeyringEntry::packetsOpened)
            .text("last accepted", entry ->
                isUnused(entry) ? "never" : Amounts.duration(nowMs - lastMs(entry)) + " ago")
            .lines(entries);
    }

    private static String json(final KeyringEntry entry)
    {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("key", ClusterKey.format(entry.keyId()));
        fields.put("algorithm", entry.algorithm().label());
        fields.put("sending", entry.isSending());
        fields.put("accepted", entry.packetsOpened());
        fields.put("lastMs", isUnused(entry) ? null : lastMs(entry));
        return JsonLines.object(fields);
    }

    private static boolean isUnused(final KeyringEntry entry)
    {
        return entry.lastOpenedUs() == KeyringEntry.NEVER;
    }

    private static long lastMs(final KeyringEntry entry)
    {
        return TimeUnit.MICROSECONDS.toMillis(entry.lastOpenedUs());
    }
}
