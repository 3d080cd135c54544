package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

import io.hearsay.internal.crypto.identity.OperatorKey;
import io.hearsay.internal.crypto.identity.TrustFile;
import io.hearsay.internal.crypto.identity.TrustList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Shows and changes the signed list of a cluster's members. */
@Command(
    name = "trust",
    mixinStandardHelpOptions = true,
    description = {
        "Manage the trust list of nodes that may join the cluster.",
        "The list is signed with the operator key. Only this command needs that key, so do not copy it to the nodes."},
    footer = {
        "",
        "To create a trust list:",
        "  hearsay keygen operator.key         Run once.",
        "  hearsay keygen --identity node.key  Run on each node. Prints the public key.",
        "  hearsay trust add NAME PUBLIC-KEY   Run once for each node."})
final class TrustCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Option(
        names = "--file", paramLabel = "FILE", scope = ScopeType.INHERIT, defaultValue = "cluster.trust",
        description = "Trust list file. Default: ${DEFAULT-VALUE}.")
    private Path file;

    @Option(
        names = "--key", paramLabel = "FILE", scope = ScopeType.INHERIT, defaultValue = "operator.key",
        description = "Operator key file. Default: ${DEFAULT-VALUE}.")
    private Path keyFile;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print one JSON object per line.")
    private boolean isJson;

    @FunctionalInterface
    private interface Change
    {
        TrustList apply(TrustList list, OperatorKey key);
    }

    @Override
    public Integer call() throws IOException
    {
        return show(TrustFile.read(file));
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "List the current and removed members.")
    int list() throws IOException
    {
        return call();
    }

    @Command(
        name = "add", mixinStandardHelpOptions = true,
        description = {"Add a node, creating the list if necessary.", "Example: hearsay trust add ny-1 PUBLIC-KEY"})
    int add(
        @Parameters(paramLabel = "NAME", description = "Node name.") final String name,
        @Parameters(paramLabel = "PUBLIC-KEY", description = "Public key printed by 'hearsay keygen --identity'.")
        final String publicKey) throws IOException
    {
        final byte[] key = TrustList.parseKey(publicKey);
        return change("Added " + name, (list, operator) -> list.add(name, key, operator));
    }

    @Command(
        name = "remove", mixinStandardHelpOptions = true,
        description = {
            "Revoke a node's key. The name can be added again with a new key.",
            "Example: hearsay trust remove ny-1"})
    int remove(@Parameters(paramLabel = "NAME", description = "Node name.") final String name) throws IOException
    {
        return change("Removed " + name, (list, operator) -> list.remove(name, operator));
    }

    @Command(
        name = "sign", mixinStandardHelpOptions = true,
        description = "Sign the list again after a manual edit or with a new operator key.")
    int sign() throws IOException
    {
        try (OperatorKey key = operatorKey())
        {
            final TrustList list = TrustFile.sign(file, key);
            write("Signed the list", list);
            return show(list);
        }
    }

    private int change(final String summary, final Change change) throws IOException
    {
        try (OperatorKey key = operatorKey())
        {
            if (Files.exists(file))
            {
                write(summary, change.apply(TrustFile.read(file), key));
            }
            else
            {
                TrustFile.write(file, change.apply(TrustList.create(key), key));
                report(
                    summary + " to the new list " + file + ". Add the other nodes, then copy the list to every node.");
            }
            return 0;
        }
    }

    private OperatorKey operatorKey() throws IOException
    {
        if (Files.notExists(keyFile))
        {
            throw new IllegalArgumentException("The operator key " + keyFile + " does not exist. " +
                "Specify the file with --key, or create it with 'hearsay keygen " + keyFile + "'.");
        }

        return OperatorKey.read(keyFile);
    }

    private void write(final String summary, final TrustList list) throws IOException
    {
        TrustFile.write(file, list);
        report(summary + ". Copy " + file + " to every node, because forwarding between nodes can fail silently. " +
            "A running node applies the new file within a second.");
    }

    private void report(final String message)
    {
        Terminal.report(spec.commandLine().getErr(), message);
    }

    private int show(final TrustList list)
    {
        final PrintWriter out = spec.commandLine().getOut();
        if (isJson)
        {
            list.members().forEach(member -> out.println(JsonLines.object(
                "number", member.number(), "name", member.name(), "key", TrustList.format(member.publicKey()),
                "removed", member.isRemoved())));
        }
        else
        {
            new ReportTable<TrustList.Member>()
                .number("number", TrustList.Member::number)
                .text("name", TrustList.Member::name)
                .text("public key", member -> TrustList.format(member.publicKey()))
                .text("removed", member -> member.isRemoved() ? "yes" : "")
                .lines(list.members()).forEach(out::println);
        }
        out.flush();
        return 0;
    }
}
