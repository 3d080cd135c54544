package io.hearsay.internal.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.hearsay.internal.status.EngineStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the counters of an engine. */
@Command(
    name = "stat",
    mixinStandardHelpOptions = true,
    description = {
        "Print the conditions and the nonzero counters of an engine.",
        "This command only reads shared memory and also works after a crash.",
        "Example: hearsay stat --watch 2 --changed",
        "Example: hearsay stat rejected journal"})
final class StatCommand implements Callable<Integer>, StatusView.Report
{
    @Mixin
    private StatusView view;

    @Option(
        names = "--changed",
        description = "Show only counters that changed since the previous sample. The first interval is 1 second.")
    private boolean isChanged;

    @Option(names = "--zero", description = "Include counters that are zero. Implied by --json.")
    private boolean includesZero;

    @Parameters(
        paramLabel = "NAME", arity = "0..*",
        description = "Show and describe only the counters whose names contain NAME.")
    private List<String> names;

    private StatReport.Selection selection;
    private StatReport last;
    private long lastStartMs;

    @Override
    public Integer call() throws IOException
    {
        selection =
            new StatReport.Selection(names == null ? List.of() : names, includesZero, isChanged);
        selection.validate();
        return view.withHealth().show(this);
    }

    @Override
    public List<String> lines(final EngineStatus status, final boolean isJson)
    {
        if (isChanged && last == null)
        {
            sample(status);
            view.pause(1);
        }
        sample(status);
        if (!isJson)
        {
            return last.text(selection);
        }

        final List<String> lines = new ArrayList<>(last.json(selection));
        if (selection.names().isEmpty())
        {
            lines.addAll(ConditionReport.json(status.conditions(), System.currentTimeMillis()));
        }
        return lines;
    }

    private void sample(final EngineStatus status)
    {
        final boolean isSame = status.info().startMs() == lastStartMs;
        lastStartMs = status.info().startMs();
        last = new StatReport(System.currentTimeMillis(), status::get, isSame ? last : null);
    }
}
