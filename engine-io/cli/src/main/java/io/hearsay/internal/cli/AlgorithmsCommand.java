package io.hearsay.internal.cli;

import java.io.IOException;
import java.util.concurrent.Callable;

import io.hearsay.EngineControl;
import io.hearsay.internal.crypto.Algorithm;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and changes the algorithms of a running engine. */
@Command(
    name = "algorithms",
    mixinStandardHelpOptions = true,
    description = {
        "Show and change the encryption algorithms of a running node.",
        "It accepts packets in each of them, and sends in one."},
    footer = {
        "",
        "A cluster changes its algorithm in three steps, each on every node before the next:",
        "  hearsay algorithms add AES-256-GCM       1. accept it everywhere",
        "  hearsay algorithms use AES-256-GCM       2. send in it everywhere",
        "  hearsay algorithms                       until nothing arrives in the old one",
        "  hearsay algorithms remove AES-256-OCB    3. no longer accept the old one",
        "From then on start nodes with --algorithm AES-256-GCM; in between name both:",
        "  --accept AES-256-GCM                            after step 1",
        "  --algorithm AES-256-GCM --accept AES-256-OCB    after step 2"})
final class AlgorithmsCommand implements Callable<Integer>
{
    private static final String NAME = "algorithm, for example AES-256-GCM";

    @Mixin
    private KeyringView view;

    @Override
    public Integer call() throws IOException
    {
        return view.show(false, EngineControl::keys);
    }

    @Command(
        name = "list", mixinStandardHelpOptions = true,
        description = "Show the accepted algorithms, the one used for sending, and when packets arrived in each.")
    int list() throws IOException
    {
        return call();
    }

    @Command(
        name = "add", mixinStandardHelpOptions = true,
        description = "Step 1: also accept packets in this algorithm, under each key.")
    int add(@Parameters(paramLabel = "NAME", description = NAME) final Algorithm algorithm) throws IOException
    {
        return view.show(false, control -> control.addAlgorithm(algorithm.label()));
    }

    @Command(name = "use", mixinStandardHelpOptions = true, description = "Step 2: send in this algorithm from now on.")
    int use(@Parameters(paramLabel = "NAME", description = NAME) final Algorithm algorithm) throws IOException
    {
        return view.show(false, control -> control.useAlgorithm(algorithm.label()));
    }

    @Command(
        name = "remove", mixinStandardHelpOptions = true,
        description = {
            "Step 3: no longer accept packets in this algorithm.",
            "Refused if a packet in it was accepted within the last 10 s."})
    int remove(
        @Parameters(paramLabel = "NAME", description = NAME) final Algorithm algorithm,
        @Option(names = "--force", description = "even if other nodes still use it") final boolean isForced)
        throws IOException
    {
        return view.show(false, control ->
        {
            if (!isForced)
            {
                KeyringView.requireUnused(
                    "algorithm " + algorithm.label(),
                    control.keys(),
                    entry -> entry.algorithm().equals(algorithm.label()));
            }
            return control.removeAlgorithm(algorithm.label());
        });
    }
}
