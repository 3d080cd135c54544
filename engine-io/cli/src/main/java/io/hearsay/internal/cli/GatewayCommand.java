package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

import io.hearsay.FileStore;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.cli.gateway.Gateway;
import io.hearsay.internal.net.LocalAddress;
import io.hearsay.internal.status.Amounts;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a node that serves the cluster over HTTP. */
@Command(
    name = "gateway",
    mixinStandardHelpOptions = true,
    customSynopsis = "hearsay gateway --token-file FILE [OPTIONS]",
    sortOptions = false,
    description = {
        "Serve the cluster over HTTP to programs in any language.",
        "The gateway is a node, or attaches to a running engine. It runs until SIGINT or SIGTERM, and describes its " +
            "resources at /v1/openapi.json."},
    footer = "Example: hearsay gateway --token-file token --key-file cluster.key")
@NullMarked
@SuppressWarnings("NullAway.Init") // Picocli sets the fields.
final class GatewayCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Option(names = "--listen", paramLabel = "HOST:PORT", description = "HTTP address. Default: 127.0.0.1:7480.")
    private String listen = "127.0.0.1:7480";

    @Option(
        names = "--token-file", paramLabel = "FILE", required = true,
        description = "Bearer tokens that allow everything, one on each line. Changes apply without a restart.")
    private Path tokenFile;

    @Option(names = "--read-token-file", paramLabel = "FILE", description = "Bearer tokens that allow only reading.")
    private @Nullable Path readTokenFile;

    @Option(names = "--tls", paramLabel = "DIR", description = "Serve HTTPS with tls.crt and tls.key from DIR.")
    private @Nullable Path tlsDirectory;

    @Option(
        names = "--insecure",
        description = "Allow plain HTTP on any address. If no key or certificate is configured, also disable the " +
            "cluster's encryption.")
    private boolean isInsecure;

    @Option(
        names = "--allow-origin", paramLabel = "ORIGIN", split = ",", hideParamSyntax = true,
        description = "Comma-separated web origins that get CORS headers, such as https://app.example.com.")
    private List<String> origins = new ArrayList<>();

    @Option(
        names = "--files", paramLabel = "STORE=DIR",
        description = "Serve a file store, and keep its files in DIR. Can be repeated.")
    private Map<String, Path> storeDirectories = new LinkedHashMap<>();

    @Option(
        names = "--attach", paramLabel = "DIR",
        description = "Use the running engine in DIR, instead of the following options.")
    private @Nullable Path attachedDirectory;

    @Mixin
    private EngineArguments arguments;

    @ArgGroup
    private EngineArguments.@Nullable Keys keys;

    @Option(names = "--metrics", paramLabel = "HOST:PORT", description = "Serve metrics, probes and a status page.")
    private @Nullable String metrics;

    @Override
    public Integer call() throws IOException
    {
        // A node logs its events, which should look like the other lines of a command.
        System.getProperties().putIfAbsent("java.util.logging.SimpleFormatter.format", "hearsay: %5$s%6$s%n");
        final PrintWriter err = spec.commandLine().getErr();
        final ErrorPrinter errors = new ErrorPrinter(err);
        final Gateway.Options options = options();
        final HearsayBuilder builder = builder(errors);
        final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
        final StopSignal signal = new StopSignal(ProcessContext.of(spec), () -> exitCode.complete(0));
        try (Hearsay node = builder.build(); Gateway gateway = new Gateway(options, errors::onError))
        {
            final Map<String, FileStore> stores = new HashMap<>();
            storeDirectories.forEach((name, directory) -> stores.put(name, node.files(name, directory)));
            node.onState(state ->
            {
                if (state == Hearsay.State.FAILED)
                {
                    exitCode.complete(1);
                }
            });
            final String url = gateway.start(node.start(), stores);
            Terminal.report(err, "gateway listening at " + url + ", node " + Amounts.nodeId(node.self().nodeId()) +
                " at " + node.self().address());
            return exitCode.join();
        }
        finally
        {
            signal.onCompleted();
        }
    }

    private Gateway.Options options()
    {
        final InetSocketAddress address = LocalAddress.parseBind(listen);
        if (!address.getAddress().isLoopbackAddress() && tlsDirectory == null && !isInsecure)
        {
            throw new IllegalArgumentException("Other hosts can reach " + listen + ", and plain HTTP would expose " +
                "the tokens and the data. Add --tls DIR, listen at 127.0.0.1, or accept the risk with --insecure.");
        }
        for (final String origin : origins)
        {
            if (!origin.matches("[a-z][a-z0-9+.-]*://[a-z0-9._:\\[\\]-]+"))
            {
                throw new IllegalArgumentException("Invalid origin \"" + origin + "\". Write it as a browser does: " +
                    "in lower case, and without a path or a wildcard, such as https://app.example.com.");
            }
        }
        return new Gateway.Options(address, tokenFile, readTokenFile, tlsDirectory, Set.copyOf(origins),
            Gateway.MAX_CONNECTIONS, Runtime.getRuntime().maxMemory());
    }

    private HearsayBuilder builder(final ErrorPrinter errors)
    {
        final HearsayBuilder builder = Hearsay.builder();
        if (attachedDirectory != null)
        {
            final boolean hasEngineOptions = keys != null || metrics != null || spec.mixins().values().stream()
                .filter(mixin -> mixin.userObject() == arguments).flatMap(mixin -> mixin.options().stream())
                .anyMatch(option -> spec.commandLine().getParseResult().hasMatchedOption(option.longestName()));
            if (hasEngineOptions)
            {
                throw new IllegalArgumentException(
                    "The options of a node cannot be combined with --attach. Give them to the running engine.");
            }
            return builder.attach(attachedDirectory).errorHandler(errors::onError);
        }

        if (metrics != null)
        {
            builder.metrics(metrics);
        }
        return GossipEngine.configure(builder, context ->
        {
            arguments.configure(context.errorHandler(errors), keys);
            if (isInsecure && !arguments.hasCredentials(keys))
            {
                context.insecure(true);
            }
        });
    }
}
