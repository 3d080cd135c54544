package io.hearsay.internal.cli;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;

import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.HealthLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the counters of an engine. */
@Command(
    name = "stat",
    mixinStandardHelpOptions = true,
    description = {
        "Say whether all is well, then print the counters of an engine that are not zero.",
        "The engine is not disturbed. It may be running or dead.",
        "Example: hearsay stat --watch 2 --changed",
        "Example: hearsay stat refused rejected"})
final class StatCommand implements Callable<Integer>, StatusView.Report
{
    @Mixin
    private StatusView view;

    @Option(names = "--changed", description = "only counters that changed since the last look, at first within 1 s")
    private boolean isChanged;

    @Option(names = "--zero", description = "also counters that are zero; --json always has them")
    private boolean isZero;

    @Parameters(
        paramLabel = "NAME", arity = "0..*", description = "only counters whose names contain this, with explanations")
    private List<String> names;

    private StatReport.Selection selection;
    private StatReport last;
    private long lastStartMs;

    @Override
    public Integer call() throws IOException
    {
        selection =
            new StatReport.Selection(names == null ? List.of() : names, isZero, isChanged);
        selection.validate();
        return view.show(this);
    }

    @Override
    public String summary(final EngineStatus status, final long nowMs)
    {
        return HealthLine.of(status, nowMs);
    }

    @Override
    public List<String> lines(final EngineStatus status, final boolean isJson)
    {
        if (isChanged && last == null)
        {
            look(status);
            view.pause(1);
        }
        look(status);
        return isJson ? last.json(selection) : last.text(selection);
    }

    private void look(final EngineStatus status)
    {
        final boolean isSame = status.info().startMs() == lastStartMs;
        lastStartMs = status.info().startMs();
        last = new StatReport(System.currentTimeMillis(), status::get, isSame ? last : null);
    }
}
