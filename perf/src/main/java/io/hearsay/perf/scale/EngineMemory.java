package io.hearsay.perf.scale;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;

import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.MemoryFootprint;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Row;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentInvoker;

/**
 * Measures the memory of an engine with default options and no peers, broken down by class. Direct buffers and mapped
 * files are included.
 */
final class EngineMemory
{
    private static final double MIN_SHARE = 0.002;

    private EngineMemory()
    {
    }

    static void addTo(final Results results) throws IOException
    {
        final Path directory = Files.createTempDirectory("hearsay-bench-");
        try (GossipEngine engine = GossipEngine.launch(new GossipEngine.Context()
            .bind("127.0.0.1:0")
            .directory(directory.resolve("engine"))
            .passphrase("a passphrase of several words")
            .externalAgent(true)))
        {
            final AgentInvoker invoker = new AgentInvoker(Throwable::printStackTrace, null, engine.agent());
            invoker.start();
            invoker.invoke();
            final MemoryFootprint footprint = new MemoryFootprint().add(engine.agent());
            add(results, "heap", footprint.heapLength());
            add(results, "direct and mapped buffers", footprint.directLength());
            footprint.lengthByOwner().entrySet().stream()
                .filter((entry) -> entry.getValue() >= MIN_SHARE * footprint.length())
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .forEach((entry) -> add(results, entry.getKey(), entry.getValue()));
        }
        finally
        {
            IoUtil.delete(directory.toFile(), true);
        }
    }

    private static void add(final Results results, final String label, final long length)
    {
        results.add(new Row().of("part of an idle engine", label).metric("bytes", length));
    }
}
