package io.hearsay.internal.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.LatencySnapshot;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the latencies that an engine measured. */
@Command(
    name = "latency",
    mixinStandardHelpOptions = true,
    description = {
        "Print network and delivery latency histograms.",
        "The histograms cover the time since startup, or each interval with --watch. This command also works " +
            "after a crash.",
        "Latencies are one-way, so their accuracy depends on clock synchronization."})
final class LatencyCommand implements Callable<Integer>
{
    @Mixin
    private StatusView view;

    private final Map<LatencyDescriptor, LatencySnapshot> last = new EnumMap<>(LatencyDescriptor.class);
    private long lastStartMs;

    @Override
    public Integer call() throws IOException
    {
        return view.show(this::lines);
    }

    private List<String> lines(final EngineStatus status, final boolean isJson)
    {
        if (status.info().startMs() != lastStartMs)
        {
            last.clear();
            lastStartMs = status.info().startMs();
        }

        final List<String> lines = new ArrayList<>();
        if (!isJson)
        {
            lines.add("One-way latencies. Accuracy depends on clock synchronization between hosts.");
        }
        for (final LatencyDescriptor descriptor : LatencyDescriptor.values())
        {
            final LatencySnapshot now = status.latency(descriptor);
            final LatencySnapshot before = last.put(descriptor, now);
            final LatencySnapshot shown = before == null ? now : now.since(before);
            if (isJson)
            {
                lines.add(LatencyReport.json(descriptor, shown));
            }
            else
            {
                lines.add("");
                lines.addAll(LatencyReport.text(descriptor, shown));
            }
        }

        return lines;
    }
}
