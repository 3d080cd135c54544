package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import io.hearsay.system.check.ClientHistory.Mode;
import io.hearsay.system.check.History;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.NodeHistory;

import static java.time.Duration.ofSeconds;

/** The processes that attach to the successive engines in one directory. */
final class AttachedProcesses implements AutoCloseable
{
    /** The time that the last messages get to reach every process. */
    private static final Duration DRAIN_TIME = ofSeconds(3);

    private final List<NodeHistory> engines = new ArrayList<>();
    private final List<AttachedProcess> processes = new ArrayList<>();
    private final History history;
    private final List<String> launcher;
    private final Path engineDirectory;
    private final Path directory;

    AttachedProcesses(
        final History history, final List<String> launcher, final Path engineDirectory, final Path directory)
    {
        this.history = history;
        this.launcher = launcher;
        this.engineDirectory = engineDirectory;
        this.directory = directory;
    }

    void onEngineStarted(final NodeProcess engine)
    {
        engines.add(engine.history());
    }

    AttachedProcess start(final Mode mode) throws IOException
    {
        processes.add(new AttachedProcess(launcher, engineDirectory, directory, history.addClient(mode, engines)));
        return processes.get(processes.size() - 1);
    }

    /** Starts a process for each mode that has none, and waits until it has connected. */
    void replenish() throws IOException
    {
        for (final Mode mode : AttachedProcess.MODES)
        {
            if (running().stream().noneMatch(process -> process.history().mode() == mode))
            {
                start(mode).call("confirmed");
            }
        }
    }

    void pause(final Duration duration) throws IOException
    {
        final List<AttachedProcess> paused = running();
        final long startNs = RealTime.nowNs();
        for (final AttachedProcess process : paused)
        {
            process.signal("STOP");
        }
        RealTime.pass(duration);
        for (final AttachedProcess process : paused)
        {
            process.signal("CONT");
            process.history().onPaused(new Interval(startNs, RealTime.nowNs()));
        }
    }

    List<AttachedProcess> running()
    {
        return processes.stream().filter(AttachedProcess::isAlive).toList();
    }

    List<AttachedProcess> all()
    {
        return processes;
    }

    /** Stops the publishing, and lets the nodes record which entries and endpoints exist. */
    void finish(final List<NodeProcess> nodes)
    {
        running().forEach(process -> process.awaitProgress().call("quiet"));
        RealTime.pass(DRAIN_TIME);
        final String names = processes.stream().map(Object::toString).collect(Collectors.joining(" "));
        nodes.forEach(node -> node.call("ownership " + names));
    }

    @Override
    public void close()
    {
        processes.forEach(AttachedProcess::destroy);
    }
}
