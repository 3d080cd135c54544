package io.hearsay.internal.client;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.ClientContext;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.ClientInfo;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.EngineInfo;
import io.hearsay.internal.shm.FileFailure;
import org.agrona.CloseHelper;

/**
 * Attaches a client to an engine by creating a shared-memory file in the engine directory and sending an attach
 * command. This class is not thread-safe.
 */
final class Connector
{
    private static final String NO_JOURNAL =
        "the engine has no journal to replay. Start the engine with hearsay.journal (--journal).";

    final Path directory;
    final Host host;
    final ClientContext context;
    final Requests requests;
    private final boolean followsEngineRestarts;
    private final int flags;

    /** Wakes the threads that wait for any connection of the client. */
    final Signal signal;

    /** Receives the engine's wake-ups, and raises the signal. */
    volatile Runnable wakeUpHandler;
    final MemberMap members;
    final JournalMark mark = new JournalMark();
    /** The client's journal reader, which is created on the first attach and reused after engine restarts. */
    private JournalReplay sharedReplay;
    private Path journalDirectory;

    /**
     * Creates a connector.
     *
     * @param followsEngineRestarts false to reattach only when an engine that is still running has disconnected the
     *     client.
     */
    Connector(
        final Path directory,
        final ClientContext context,
        final MemberMap members,
        final Host host,
        final boolean followsEngineRestarts,
        final boolean hasThreeRings)
    {
        flags = AttachOptions.flags(context) | (hasThreeRings ? ClientFileDescriptor.FLAG_THREE_RINGS : 0);
        this.followsEngineRestarts = followsEngineRestarts;
        this.directory = directory;
        this.context = context;
        this.host = host;
        signal = new Signal(host);
        wakeUpHandler = signal::signal;
        requests = new Requests(context.requestHandler(), host, signal);
        this.members = members;
    }

    /**
     * Sends an attach command to the running engine and waits for the response. If the connect timeout is 0, returns
     * without waiting.
     *
     * @throws IllegalStateException if the engine is not running, does not respond or rejects the client.
     */
    ClientConnection connect()
    {
        final EngineFile engine = openEngine();
        if (!isAlive(engine))
        {
            final long pid = engine.info().pid();
            engine.close();
            throw new IllegalStateException(
                "The engine in " + directory + " (process ID " + pid + ") is no longer running. Restart it.");
        }

        final ClientConnection connection = create(engine, flags);
        try
        {
            if (!connection.link.command(CommandDescriptor.ATTACH_TYPE_ID, context.engineInvoker()))
            {
                throw new IllegalStateException(
                    "The engine in " + directory + " is not accepting commands. Check whether it is stalled.");
            }

            awaitResponse(connection);
            return connection;
        }
        catch (final RuntimeException ex)
        {
            connection.close();
            throw ex;
        }
    }

    /** Starts to replace a lost connection. Returns null if no engine is ready, and throws if attaching fails. */
    ClientConnection tryReconnect(final ClientConnection old)
    {
        final EngineFile engine = followsEngineRestarts || old.isEvicted() ? openEngineIfPresent() : null;
        if (engine == null)
        {
            return null;
        }

        final boolean isSameEngine = engine.nodeId() == old.nodeId();
        if (isSameEngine && !isReleased(old) || !isAlive(engine))
        {
            engine.close();
            return null;
        }

        // When reattaching to the same engine, do not request its in-memory history again, because the client would
        // receive duplicates.
        final ClientConnection connection =
            create(engine, isSameEngine ? flags & ~ClientFileDescriptor.FLAG_RETAINED : flags);
        if (!connection.link.tryCommand(CommandDescriptor.ATTACH_TYPE_ID))
        {
            connection.close();
            throw new IllegalStateException(
                "The engine in " + directory + " is not accepting commands. Check whether it is stalled.");
        }

        return connection;
    }

    /**
     * Returns true once the engine has deleted the shared-memory file of this client's closed connection. While the
     * file exists, the engine may still be publishing the messages in it. If the client reconnected during that time,
     * its new messages could overtake the old messages.
     */
    private boolean isReleased(final ClientConnection old)
    {
        return old.isEvicted() && !Files.exists(directory.resolve(ClientFileDescriptor.fileName(old.id())));
    }

    /** A closing engine can delete its file at any moment. */
    private EngineFile openEngineIfPresent()
    {
        final Path file = directory.resolve(EngineFileDescriptor.FILE_NAME);
        try
        {
            return Files.exists(file) ? openEngine() : null;
        }
        catch (final IllegalStateException ex)
        {
            if (Files.exists(file))
            {
                throw ex;
            }
            return null;
        }
    }

    private EngineFile openEngine()
    {
        try
        {
            return EngineDirectory.openEngine(directory);
        }
        catch (final IOException ex)
        {
            throw new IllegalStateException(
                "Cannot open the engine in " + directory + ": " + FileFailure.describe(ex), ex);
        }
    }

    private boolean isAlive(final EngineFile engine)
    {
        // Decide whether the engine is alive by comparing its last heartbeat timestamp with the system clock. This
        // client is only just connecting, so it has not yet been able to watch the timestamp advance.
        final long activityMs = engine.activityMs();
        final long timeoutNs =
            Math.max(HeartbeatTiming.MIN_ENGINE_TIMEOUT_NS, engine.info().livenessTimeoutNs());
        return activityMs != EngineFileDescriptor.ACTIVITY_CLOSED &&
            host.time() - activityMs <= TimeUnit.NANOSECONDS.toMillis(timeoutNs);
    }

    private ClientConnection create(final EngineFile engine, final int flags)
    {
        JournalReplay replay = null;
        try
        {
            replay = replay();
            final ClientConnection connection = new ClientConnection(this, createFile(engine, flags), engine, replay);
            connection.heartbeat(host.nanoTime());
            return connection;
        }
        catch (final IOException ex)
        {
            CloseHelper.close(replay);
            engine.close();
            // A closing engine deletes the client files and its directory.
            final boolean isClosing =
                ex instanceof NoSuchFileException missing && directory.equals(Path.of(missing.getFile()).getParent());
            throw isClosing ? closing(ex) : new IllegalStateException(
                "Cannot attach to the engine in " + directory + ": " + FileFailure.describe(ex), ex);
        }
        catch (final RuntimeException | Error ex)
        {
            CloseHelper.close(replay);
            engine.close();
            throw ex;
        }
    }

    private JournalReplay replay() throws IOException
    {
        if (!AttachOptions.replays(context))
        {
            return null;
        }

        final Path journal = EngineDirectory.journalOf(directory);
        if (journal == null)
        {
            throw new IOException(NO_JOURNAL);
        }

        if (sharedReplay == null)
        {
            sharedReplay = new JournalReplay(journal, context, host);
            journalDirectory = journal;
            return sharedReplay;
        }
        if (!journal.equals(journalDirectory))
        {
            throw new IOException(
                "the engine uses a different journal, " + journal + ", but this client was reading " +
                journalDirectory);
        }

        return sharedReplay.retain();
    }

    private ClientFile createFile(final EngineFile engine, final int flags) throws IOException
    {
        final EngineInfo info = engine.info();
        while (true)
        {
            try
            {
                return ClientFile.create(host.disk(directory), directory, new ClientInfo(
                    engine.commands().nextCorrelationId() + 1,
                    ProcessHandle.current().pid(),
                    AttachOptions.publicationRingLengthOr(context, info.publicationRingLength()),
                    AttachOptions.deliveryRingLengthOr(context, info.deliveryRingLength()),
                    flags,
                    AttachOptions.topicsToDeliver(context)));
            }
            catch (final FileAlreadyExistsException ignore)
            {
                // A leftover file already uses this client ID, so retry with the next ID.
            }
        }
    }

    private void awaitResponse(final ClientConnection connection)
    {
        // Waiting for the doorbell would start a thread, which a client that never blocks does not need.
        final long timeoutNs = context.connectTimeoutNs();
        if (timeoutNs > 0 && !new Wait(host, context.engineInvoker(), null).awaitUninterruptibly(() ->
        {
            connection.heartbeat(host.nanoTime());
            return connection.state() != ClientFileDescriptor.STATE_NEW || connection.isEngineClosed();
        }, timeoutNs))
        {
            throw new IllegalStateException(timeoutMessage());
        }
        if (connection.state() == ClientFileDescriptor.STATE_NEW && connection.isEngineClosed())
        {
            throw closing(null);
        }
        if (connection.isRejected())
        {
            throw new IllegalStateException(rejectionMessage(connection));
        }
    }

    private IllegalStateException closing(final Throwable cause)
    {
        return new IllegalStateException(
            "The engine in " + directory + " is closing. Connect again after it restarts.", cause);
    }

    String timeoutMessage()
    {
        return "The engine in " + directory + " did not respond within " +
            TimeUnit.NANOSECONDS.toMillis(context.connectTimeoutNs()) + " ms. Check whether it is stalled.";
    }

    String rejectionMessage(final ClientConnection connection)
    {
        final int reason = connection.reason();
        final String cause = switch (reason)
        {
            case ClientFileDescriptor.REJECTED_TOO_MANY ->
                "the client limit is reached. Increase hearsay.maxClients.";
            case ClientFileDescriptor.REJECTED_INVALID ->
                "the client file is invalid. See the engine's error log.";
            case ClientFileDescriptor.REJECTED_NO_JOURNAL -> NO_JOURNAL;
            case ClientFileDescriptor.REJECTED_CLOSING -> "the engine is closing. Connect again after it restarts.";
            default -> "unknown reason code " + reason + ". Use the same release for the client and the engine.";
        };
        return "The engine in " + directory + " rejected this client: " + cause;
    }
}
