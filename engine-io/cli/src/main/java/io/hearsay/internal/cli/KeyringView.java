package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

import io.hearsay.engine.EngineControl;
import io.hearsay.engine.KeyStatus;
import io.hearsay.internal.status.Amounts;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * Provides the shared options and output of the <code>keys</code> subcommands. The output contains no key material.
 */
final class KeyringView
{
    private static final long IN_USE_MS = TimeUnit.SECONDS.toMillis(10);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print one JSON object per line.")
    private boolean isJson;

    @FunctionalInterface
    interface Request extends Function<EngineControl, List<KeyStatus>>
    {
    }

    boolean isEngineGiven()
    {
        return target.isGiven();
    }

    boolean isJson()
    {
        return isJson;
    }

    /** Sends a request to the engine and prints the resulting keyring, with one row per key and algorithm. */
    int show(final Request request) throws IOException
    {
        final List<KeyStatus> entries;
        try (EngineControl control = EngineControl.connect(target.running()))
        {
            entries = request.apply(control);
        }
        catch (final IllegalArgumentException ex)
        {
            // A request that the engine rejects is a failure (exit code 1), not a usage error (exit code 2).
            throw new IllegalStateException(ex.getMessage(), ex);
        }

        final PrintWriter out = spec.commandLine().getOut();
        lines(entries, isJson, System.currentTimeMillis()).forEach(out::println);
        out.flush();
        return 0;
    }

    static List<String> lines(
        final List<KeyStatus> entries, final boolean isJson, final long nowMs)
    {
        if (isJson)
        {
            return entries.stream().map(entry -> json(entry)).toList();
        }

        return new ReportTable<KeyStatus>()
            .text("key", KeyStatus::keyId)
            .text("algorithm", entry -> entry.algorithm())
            .text("sending", entry -> entry.isSending() ? "yes" : "")
            .number("accepted", KeyStatus::acceptedCount)
            .text("last accepted", entry -> ago(entry.lastAcceptedMs(), nowMs))
            .lines(entries);
    }

    private static String json(final KeyStatus entry)
    {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("key", entry.keyId());
        fields.put("algorithm", entry.algorithm());
        fields.put("sending", entry.isSending());
        fields.put("accepted", entry.acceptedCount());
        fields.put("lastMs", entry.lastAcceptedMs() == 0 ? null : entry.lastAcceptedMs());
        return JsonLines.object(fields);
    }

    static String ago(final long timeMs, final long nowMs)
    {
        return timeMs == 0 ?
            "never" : Amounts.duration(nowMs - timeMs) + " ago";
    }

    /**
     * Checks that an encryption key is safe to remove. Throws if the node accepted a packet with that key within the
     * last ten seconds.
     */
    static void requireUnused(final String name, final List<KeyStatus> entries, final Predicate<KeyStatus> isSelected)
    {
        requireUnused(name, entries, isSelected, System.currentTimeMillis());
    }

    static void requireUnused(
        final String name, final List<KeyStatus> entries, final Predicate<KeyStatus> isSelected, final long nowMs)
    {
        final long lastMs = entries.stream()
            .filter(isSelected).mapToLong(KeyStatus::lastAcceptedMs).max().orElse(0);
        if (lastMs != 0 && nowMs - lastMs < IN_USE_MS)
        {
            throw new IllegalStateException("Cannot remove " + name + " because it is in use: a packet was accepted " +
                ago(lastMs, nowMs) + ". Switch all nodes to the new key first, or use --force.");
        }
    }
}
