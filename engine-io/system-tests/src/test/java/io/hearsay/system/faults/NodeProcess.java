package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.system.check.History;
import io.hearsay.system.check.NodeHistory;

/** Controls a JVM that runs the {@link Workload}. */
final class NodeProcess extends ChildProcess
{
    private final NodeHistory history;

    /** The resources that a process holds. The heap is measured after a full collection. */
    record Usage(long heapMb, long anonymousMb, long threads, long descriptors, long tableEntries)
    {
    }

    /** Starts the process, and waits until its node has started. */
    NodeProcess(
        final List<String> launcher, final List<String> options, final String seed, final Path directory,
        final History cluster, final NodeHistory.Setup setup) throws IOException
    {
        super("n" + cluster.nodes.size(), directory, launcher, options, Workload.class, seed);
        history = cluster.addNode(toString(), Long.parseLong(nextResponse()), setup);
        history.onStarted(RealTime.nowNs());
    }

    NodeHistory history()
    {
        return history;
    }

    void kill()
    {
        if (!isAlive())
        {
            throw failure("has exited", null);
        }
        history.onKilled(destroy());
    }

    Usage usage() throws IOException
    {
        final long heap = number("heap");
        final String status = Files.readString(procFile("status"));
        return new Usage(
            heap >> 20, field(status, "RssAnon") >> 10, field(status, "Threads"),
            procFile("fd").toFile().list().length, number("entries"));
    }

    private static long field(final String status, final String key)
    {
        return Long.parseLong(status.substring(status.indexOf(key + ':')).split("\\s+")[1]);
    }
}
