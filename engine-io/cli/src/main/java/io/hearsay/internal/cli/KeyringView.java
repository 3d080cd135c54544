package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

import io.hearsay.EngineControl;
import io.hearsay.KeyStatus;
import io.hearsay.internal.status.Amounts;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Options and output of the commands that show and change the keyring of a running engine. Nothing in it is secret. */
final class KeyringView
{
    private static final long IN_USE_MS = TimeUnit.SECONDS.toMillis(10);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "print one object a line")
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

    /** Make a request and print the keyring, a line for each key and algorithm. */
    int show(final Request request) throws IOException
    {
        final List<KeyStatus> entries;
        try (EngineControl control = EngineControl.connect(target.running()))
        {
            entries = request.apply(control);
        }
        catch (final IllegalArgumentException ex)
        {
            // The arguments were valid; the engine refused.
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

        return new Table<KeyStatus>()
            .text("key", KeyStatus::keyId)
            .text("algorithm", entry -> entry.algorithm())
            .text("sending", entry -> entry.isSending() ? "yes" : "")
            .number("accepted", KeyStatus::acceptedCount)
            .text("last one", entry -> ago(entry.lastAcceptedMs(), nowMs))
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
        return Json.object(fields);
    }

    static String ago(final long timeMs, final long nowMs)
    {
        return timeMs == 0 ?
            "never" : Amounts.duration(nowMs - timeMs) + " ago";
    }

    /** Check that no packet arrived in the last ten seconds under a key that is to be removed. */
    static void requireUnused(final String name, final List<KeyStatus> entries, final Predicate<KeyStatus> isIt)
    {
        requireUnused(name, entries, isIt, System.currentTimeMillis());
    }

    static void requireUnused(
        final String name, final List<KeyStatus> entries, final Predicate<KeyStatus> isIt, final long nowMs)
    {
        final long lastMs = entries.stream()
            .filter(isIt).mapToLong(KeyStatus::lastAcceptedMs).max().orElse(0);
        if (lastMs != 0 && nowMs - lastMs < IN_USE_MS)
        {
            throw new IllegalStateException(name + " is in use: a packet under it was accepted " +
                ago(lastMs, nowMs) + ", so another node still sends with it; --force removes it all the same");
        }
    }
}
