package io.hearsay.system.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Logger;

import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.system.check.ClientHistory;
import io.hearsay.system.workload.ClientWorkload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;

/**
 * Runs a {@link ClientWorkload} until its standard input closes, or the client ends. Once connected, it responds to
 * each command with the number of its confirmed messages. The command <code>quiet</code> stops the publishing.
 */
final class AttachedWorkload implements ClientWorkload.Recorder
{
    private static final Logger LOGGER = Logger.getLogger(ErrorLogger.NAME);
    private static final Duration IDLE_TIME = ofMillis(4);
    private static final long OPERATION_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final EventLog log;
    private final AtomicLong confirmedCount = new AtomicLong();
    private volatile boolean isQuiet;
    private volatile boolean isClosing;

    private AttachedWorkload(final EventLog log)
    {
        this.log = log;
    }

    /** The arguments are the name of the process, its event log, its mode and the engine directory. */
    public static void main(final String[] args) throws IOException
    {
        final AttachedWorkload process = new AttachedWorkload(new EventLog(Path.of(args[1])));
        final ClientWorkload workload = ClientWorkload.of(args[0], ClientHistory.Mode.valueOf(args[2]), process);
        LOGGER.setFilter(record ->
        {
            Optional.ofNullable(record.getThrown()).ifPresent(workload::onError);
            return false;
        });
        System.out.println("connecting");
        if (workload.connect(Path.of(args[3])))
        {
            final Thread commands = new Thread(process::readCommands, "commands");
            commands.setDaemon(true);
            commands.start();
            process.run(workload);
        }
    }

    @Override
    public void add(final ClientHistory.Kind kind, final String text)
    {
        log.add(EventLog.Type.CLIENT_EVENT, kind, text);
        confirmedCount.addAndGet(kind == ClientHistory.Kind.CONFIRMED ? 1 : 0);
    }

    @Override
    public void onMessage(final String payload)
    {
        log.add(EventLog.Type.CLIENT_DELIVERY, Payloads.nameOf(payload));
    }

    private void readCommands()
    {
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(command ->
        {
            isQuiet = command.equals("quiet");
            System.out.println(confirmedCount);
        });
        isClosing = true;
    }

    private void run(final ClientWorkload workload)
    {
        long operationNs = RealTime.nowNs();
        while (!isClosing)
        {
            if (workload.doWork() == 0)
            {
                if (workload.isTerminated())
                {
                    break;
                }
                RealTime.pass(IDLE_TIME);
            }
            if (!isQuiet && RealTime.nowNs() >= operationNs)
            {
                operationNs = RealTime.nowNs() + OPERATION_INTERVAL_NS;
                workload.register();
                workload.publish();
            }
        }
        workload.close();
    }
}
