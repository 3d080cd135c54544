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
        "Show and change the list of nodes that may join a cluster, each with a key of its own.",
        "An operator's key signs it. That key is needed here only: keep it off the nodes."},
    footer = {
        "",
        "From nothing to a list:",
        "  hearsay keygen operator.key         once",
        "  hearsay keygen --identity node.key  on each node; prints its public key",
        "  hearsay trust add NAME PUBLIC-KEY   for each node; makes the list"})
final class TrustCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Option(
        names = "--file", paramLabel = "FILE", scope = ScopeType.INHERIT, defaultValue = "cluster.trust",
        description = "the list, default: ${DEFAULT-VALUE}")
    private Path file;

    @Option(
        names = "--key", paramLabel = "FILE", scope = ScopeType.INHERIT, defaultValue = "operator.key",
        description = "key file of the operator, default: ${DEFAULT-VALUE}")
    private Path keyFile;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "print one object a line")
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

    @Command(name = "list", mixinStandardHelpOptions = true, description = "Show the members, and those removed.")
    int list() throws IOException
    {
        return call();
    }

    @Command(
        name = "add", mixinStandardHelpOptions = true,
        description = {"Add a node. Makes the list if there is none.", "Example: hearsay trust add ny-1 PUBLIC-KEY"})
    int add(
        @Parameters(paramLabel = "NAME", description = "a name for the node") final String name,
        @Parameters(paramLabel = "PUBLIC-KEY", description = "as 'hearsay keygen --identity' printed it")
        final String publicKey) throws IOException
    {
        final byte[] key = TrustList.parseKey(publicKey);
        return change("added " + name, (list, operator) -> list.add(name, key, operator));
    }

    @Command(
        name = "remove", mixinStandardHelpOptions = true,
        description = {
            "Remove a node. This list then rejects its key, but accepts a new key with the same name.",
            "Example: hearsay trust remove ny-1"})
    int remove(@Parameters(paramLabel = "NAME", description = "name of the node") final String name) throws IOException
    {
        return change("removed " + name, (list, operator) -> list.remove(name, operator));
    }

    @Command(
        name = "sign", mixinStandardHelpOptions = true,
        description = "Sign the list as it is, after a change by hand or with the key of a new operator.")
    int sign() throws IOException
    {
        try (OperatorKey key = operatorKey())
        {
            final TrustList list = TrustFile.sign(file, key);
            write("signed", list);
            return show(list);
        }
    }

    private int change(final String what, final Change change) throws IOException
    {
        try (OperatorKey key = operatorKey())
        {
            if (Files.exists(file))
            {
                write(what, change.apply(TrustFile.read(file), key));
            }
            else
            {
                TrustFile.write(file, change.apply(TrustList.create(key), key));
                report(what + " to the new list " + file + ". Add the other nodes, then copy it to each");
            }
            return 0;
        }
    }

    private OperatorKey operatorKey() throws IOException
    {
        if (Files.notExists(keyFile))
        {
            throw new IllegalArgumentException("there is no operator's key " + keyFile +
                ": name yours with --key, or make one with 'hearsay keygen " + keyFile + "'");
        }

        return OperatorKey.read(keyFile);
    }

    private void write(final String what, final TrustList list) throws IOException
    {
        TrustFile.write(file, list);
        report(what + ". A running node that uses " + file +
            " applies it within a second and tells all others; else copy it to one of them");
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
            list.members().forEach(member -> out.println(Json.object(
                "number", member.number(), "name", member.name(), "key", TrustList.format(member.publicKey()),
                "removed", member.isRemoved())));
        }
        else
        {
            new Table<TrustList.Member>()
                .number("number", TrustList.Member::number)
                .text("name", TrustList.Member::name)
                .number("public key", member -> TrustList.format(member.publicKey())) // never shortened
                .text("removed", member -> member.isRemoved() ? "yes" : "")
                .lines(list.members()).forEach(out::println);
        }
        out.flush();
        return 0;
    }
}
