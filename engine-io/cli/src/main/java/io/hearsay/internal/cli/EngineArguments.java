package io.hearsay.internal.cli;

import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.OptionText;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Declares the options of the commands that run an engine. */
@NullMarked
final class EngineArguments
{
    @Option(
        names = {"--node-name", "--name"}, paramLabel = "NAME",
        description = "Node name, as shown in the member list.")
    private @Nullable String name;

    @Option(names = "--zone", paramLabel = "NAME", description = "Availability zone or site of this node.")
    private @Nullable String zone;

    @Option(names = "--bind", paramLabel = "HOST:PORT", description = "Local address. Default: 0.0.0.0:7400.")
    private @Nullable String bind;

    @Option(
        names = "--transport", paramLabel = "NAME",
        description = "udp (default) or tcp. The same on all nodes.")
    private @Nullable String transport;

    @Option(names = "--advertise", paramLabel = "HOST:PORT", description = "External address of a node that uses NAT.")
    private @Nullable String advertised;

    @Option(
        names = "--discovery", paramLabel = "SOURCES",
        description = "Comma-separated peer sources: HOST[:PORT], file:PATH, dns:NAME:PORT or dns:SERVICE (SRV).")
    private @Nullable String discovery;

    @Option(names = "--cluster", paramLabel = "NAME", description = "Cluster name. Must be the same on all nodes.")
    private @Nullable String cluster;

    @Option(
        names = "--certificates", paramLabel = "DIR",
        description = "Directory with tls.crt, tls.key, ca.crt and optionally ca.crl. Makes the cluster key optional.")
    private @Nullable Path certificates;

    @Option(
        names = "--allowed-identities", paramLabel = "PATTERNS",
        description = "Comma-separated URI or DNS names that may join, with * as a wildcard. Default: this node's.")
    private @Nullable String allowedIdentities;

    @Option(
        names = "--authorization-file", paramLabel = "FILE",
        description = "Rules that limit what each identity may do.")
    private @Nullable Path authorizationFile;

    @Option(names = "--algorithm", paramLabel = "NAME", description = "Cipher suite. Default: AES-256-OCB.")
    private @Nullable String algorithm;

    @Option(
        names = "--accepted-algorithms", paramLabel = "NAMES", split = ",", hideParamSyntax = true,
        description = "Comma-separated cipher suites to accept as well.")
    private String @Nullable [] accepted;

    @Option(
        names = {"--directory", "--dir"}, paramLabel = "DIR",
        description = "Directory for the engine's shared-memory files.")
    private @Nullable Path directory;

    @Option(names = "--journal", paramLabel = "DIR", description = "Persist messages in this directory.")
    private @Nullable Path journal;

    /** The sources of the cluster key, which a command declares as an exclusive group. */
    static class Keys
    {
        @Option(
            names = "--key-file", paramLabel = "FILE", split = ",", hideParamSyntax = true,
            description = "Cluster key, created by keygen. If several files are listed, the first is used for sending.")
        private Path @Nullable [] keyFiles;

        @Option(
            names = "--passphrase-file", paramLabel = "FILE",
            description = "File with the cluster passphrase.")
        private @Nullable Path passphraseFile;
    }

    /** Returns true if these options, or the system properties, give the node a key or a certificate. */
    boolean hasCredentials(final @Nullable Keys keys)
    {
        return keys != null || certificates != null ||
            Stream.of(EngineProperty.KEY_FILE, EngineProperty.PASSPHRASE_FILE, EngineProperty.CERTIFICATES)
                .anyMatch(property -> !System.getProperty(property.key(), "").isBlank());
    }

    String transportName()
    {
        final EngineProperty option = EngineProperty.TRANSPORT;
        return OptionText.read(
            option, transport != null ? transport : System.getProperty(option.key(), option.defaultValue()));
    }

    void configure(final GossipEngine.Context context, final @Nullable Keys keys)
    {
        if (journal != null && journal.toString().isBlank())
        {
            throw new IllegalArgumentException("The --journal directory must not be an empty string.");
        }

        ifGiven(name, context::nodeName);
        ifGiven(zone, text -> context.option("hearsay.zone", text));
        ifGiven(bind, context::bind);
        ifGiven(transport, text -> context.option(EngineProperty.TRANSPORT.key(), text));
        ifGiven(journal, context::journal);
        ifGiven(advertised, context::advertise);
        ifGiven(discovery, text -> context.discovery(text));
        ifGiven(cluster, context::cluster);
        ifGiven(algorithm, text -> context.option(EngineProperty.ALGORITHM.key(), text));
        ifGiven(accepted, names -> context.option(EngineProperty.ACCEPTED_ALGORITHMS.key(), String.join(",", names)));
        ifGiven(directory, context::directory);
        ifGiven(certificates, context::certificates);
        ifGiven(allowedIdentities, text -> context.option(EngineProperty.ALLOWED_IDENTITIES.key(), text));
        ifGiven(authorizationFile, file -> context.option(EngineProperty.AUTHORIZATION_FILE.key(), file.toString()));
        if (keys != null)
        {
            ifGiven(keys.keyFiles, context::keyFile);
            ifGiven(keys.passphraseFile, context::passphraseFile);
        }
    }

    private static <T> void ifGiven(final @Nullable T value, final Consumer<T> setter)
    {
        if (value != null)
        {
            setter.accept(value);
        }
    }
}
