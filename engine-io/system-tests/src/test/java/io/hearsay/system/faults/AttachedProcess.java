package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.system.check.ClientHistory;
import io.hearsay.system.check.ClientHistory.Mode;

/** Controls a JVM that runs the {@link AttachedWorkload}. */
final class AttachedProcess extends ChildProcess
{
    static final List<Mode> MODES = List.of(Mode.TYPED, Mode.REATTACHING, Mode.DEFAULT);

    private final ClientHistory history;

    /** Starts the process, and returns when it is about to connect. */
    AttachedProcess(
        final List<String> launcher, final Path engineDirectory, final Path directory, final ClientHistory history)
        throws IOException
    {
        super(
            history.toString(), directory, launcher, SMALL_JVM, AttachedWorkload.class, history.mode().name(),
            engineDirectory.toString());
        this.history = history;
        nextResponse();
    }

    ClientHistory history()
    {
        return history;
    }

    /** Waits until the client is connected, and a new message from it has been confirmed. */
    AttachedProcess awaitProgress()
    {
        final long count = number("confirmed");
        if (!RealTime.await(() -> number("confirmed") > count, FaultRun.TIMEOUT))
        {
            throw failure("makes no progress", null);
        }
        return this;
    }

    void kill()
    {
        history.add(destroy(), ClientHistory.Kind.KILLED, "");
    }
}
