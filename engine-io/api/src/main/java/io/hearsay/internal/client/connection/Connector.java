package io.hearsay.internal.client.connection;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GapHandler;
import io.hearsay.internal.client.delivery.DeliveryContext;
import io.hearsay.internal.client.delivery.JournalReplay;
import io.hearsay.internal.core.options.Unit;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.ClientInfo;
import io.hearsay.internal.shm.DoorbellLink;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.EngineHandle;
import io.hearsay.internal.shm.FileFailure;
import io.hearsay.internal.shm.LocalEngine;
import org.agrona.CloseHelper;

/**
 * Creates the connections of one client. An engine in another process gets a file in its directory and an attach
 * command. An engine in this process admits the client directly. This class is not thread-safe.
 */
final class Connector
{
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_ADOPTION_NS = TimeUnit.SECONDS.toNanos(1);
    private static final String NO_JOURNAL =
        "the engine has no journal to replay. Start the engine with hearsay.journal (--journal).";

    final Path directory;
    final Host host;
    final ClientContext context;
    final ClientErrors errorHandler;
    final boolean followsEngineRestarts;
    private final LocalEngine preferred;
    private final int flags;

    /** Wakes the threads that wait for any connection of the client. */
    final Signal signal;

    /** Receives the engine's wake-ups, and raises the signal. */
    volatile Runnable wakeUpHandler;
    /** The client's journal reader, which is created on the first attach and reused after engine restarts. */
    private JournalReplay sharedReplay;
    private Path journalDirectory;

    /**
     * Creates a connector.
     *
     * @param preferred the engine to use while it runs, or null to find the engine by its directory.
     * @param isNode true for the client of a node, which has three publication rings and ends with its own engine.
     */
    Connector(
        final Path directory,
        final LocalEngine preferred,
        final ClientContext context,
        final Host host,
        final boolean isNode)
    {
        this.preferred = preferred;
        followsEngineRestarts = preferred == null || !isNode;
        flags = AttachOptions.flags(context) | (isNode ? ClientFileDescriptor.FLAG_THREE_RINGS : 0) |
            (followsEngineRestarts && context.reattach() ? ClientFileDescriptor.FLAG_OUTLIVES_ENGINE : 0);
        this.directory = directory;
        this.context = context;
        this.host = host;
        signal = new Signal(host);
        wakeUpHandler = signal::signal;
        errorHandler = new ClientErrors(context.errorHandler());
    }

    /**
     * Attaches to the engine, and waits within the attach timeout until it has started and responded.
     *
     * @throws IllegalStateException if the engine is not running, does not respond or rejects the client.
     */
    ClientConnection connect(final DeliveryContext delivery)
    {
        final long startNs = host.nanoTime();
        // Waiting for the doorbell would start a thread, which a client that never blocks does not need.
        final Wait wait = new Wait(host, context.engineInvoker(), null);
        while (true)
        {
            ClientConnection connection = null;
            try
            {
                connection = create(preferred == null ? openEngine() : openPreferred(), flags, delivery);
                awaitResponse(connection, wait);
                return connection;
            }
            catch (final RuntimeException ex)
            {
                CloseHelper.close(connection);
                if (!(ex instanceof EngineUnavailableException))
                {
                    throw ex;
                }
                if (host.nanoTime() - startNs >= context.attachTimeoutNs())
                {
                    throw new IllegalStateException(ex.getMessage() + " The attach timeout of " +
                        Unit.TIME.format(context.attachTimeoutNs()) + " has expired.", ex.getCause());
                }
                if (Thread.currentThread().isInterrupted() || blocksEngine())
                {
                    throw new IllegalStateException(ex.getMessage(), ex.getCause());
                }
                wait.awaitUninterruptibly(() -> false, RETRY_INTERVAL_NS);
            }
        }
    }

    private boolean blocksEngine()
    {
        final LocalEngine local = preferred == null ? LocalEngine.find(directory) : preferred;
        return context.engineInvoker() == null && local != null && local.dependsOnCaller();
    }

    /** Starts to replace a lost connection. Returns null if no engine is ready, and throws if attaching fails. */
    ClientConnection tryReconnect(final ClientConnection old)
    {
        try
        {
            final EngineHandle own = preferred == null ? null : preferred.open();
            final EngineHandle engine = own == null && followsEngineRestarts ? openEngine() : own;
            final boolean isSameEngine = engine != null && engine.file().nodeId() == old.nodeId();
            if (engine == null || isSameEngine && !isReleased(old))
            {
                CloseHelper.close(engine);
                return null;
            }

            // The in-memory history of the same engine would contain duplicates.
            return create(engine, isSameEngine ? flags & ~ClientFileDescriptor.FLAG_RETAINED : flags, old.delivery);
        }
        catch (final EngineUnavailableException ignore)
        {
            return null;
        }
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

    private EngineHandle openPreferred()
    {
        final EngineHandle engine = preferred.open();
        if (engine == null)
        {
            throw new IllegalStateException("Cannot attach a client, because the engine is closed.");
        }
        return engine;
    }

    private EngineHandle openEngine()
    {
        final LocalEngine local = LocalEngine.find(directory);
        final EngineHandle engine = local != null && local.host() == host ? local.open() : null;
        try
        {
            return engine == null ? EngineHandle.open(directory) : engine;
        }
        catch (final IOException ex)
        {
            // A closing engine can delete its files at any moment.
            final String message = "Cannot open the engine in " + directory + ": " + FileFailure.describe(ex);
            throw ex instanceof NoSuchFileException ?
                new EngineUnavailableException(message + ". Start the engine, or check its directory.", ex) :
                new IllegalStateException(message, ex);
        }
    }

    /** Connects the doorbell of an engine that is running. */
    private DoorbellLink openDoorbell(final EngineHandle engine)
    {
        final EngineFile file = engine.file();
        if (engine.local() == null && !file.isStarted())
        {
            throw unavailable("has not finished starting. Check its log.", null);
        }

        final LocalEngine local = engine.local() == null ? LocalEngine.find(directory) : engine.local();
        final DoorbellLink doorbell = new DoorbellLink(directory, local == null ? null : local.doorbell());
        // A new engine marks the previous one's file as closed before it listens, so this check must come second.
        if (doorbell.isDisconnected() || file.activityMs() == EngineFileDescriptor.ACTIVITY_CLOSED ||
            !doorbell.isAvailable() && !hasRecentHeartbeat(file))
        {
            doorbell.close();
            throw unavailable("(process ID " + file.info().pid() + ") is no longer running. Restart it.", null);
        }
        return doorbell;
    }

    private boolean hasRecentHeartbeat(final EngineFile engine)
    {
        // Decide whether the engine is alive by comparing its last heartbeat timestamp with the system clock. This
        // client is only just connecting, so it has not yet been able to watch the timestamp advance.
        final long activityMs = engine.activityMs();
        final long timeoutNs =
            Math.max(HeartbeatTiming.MIN_ENGINE_TIMEOUT_NS, engine.info().livenessTimeoutNs());
        return host.time() - activityMs <= TimeUnit.NANOSECONDS.toMillis(timeoutNs);
    }

    /** Takes the ownership of the handle, and asks the engine to attach a new connection. */
    private ClientConnection create(final EngineHandle engine, final int flags, final DeliveryContext delivery)
    {
        final ClientConnection connection = allocate(engine, flags, delivery);
        if (!connection.requestAttach())
        {
            connection.close();
            throw unavailable(engine.local() == null ? "is not accepting commands. Check whether it is stalled." :
                "has not released its closed clients yet. Run its agent, or increase hearsay.maxClients.", null);
        }
        return connection;
    }

    private ClientConnection allocate(final EngineHandle engine, final int flags, final DeliveryContext delivery)
    {
        DoorbellLink doorbell = null;
        JournalReplay replay = null;
        try
        {
            doorbell = openDoorbell(engine);
            replay = replay(engine, delivery.gapHandler());
            final ClientInfo info = newClientInfo(engine.file(), flags);
            doorbell.identify(info.id()); // The engine deletes the file even if this process dies while creating it.
            final ClientFile file = engine.local() == null ?
                ClientFile.create(host.disk(directory), directory, info) : ClientFile.createPrivate(host, info);
            if (host == Host.REAL)
            {
                file.preTouch();
            }
            return new ClientConnection(this, delivery, file, engine, doorbell, replay);
        }
        catch (final IOException ex)
        {
            CloseHelper.closeAll(replay, doorbell, engine);
            // A closing engine deletes the client files and its directory.
            final boolean isRestarting = ex instanceof FileAlreadyExistsException ||
                ex instanceof NoSuchFileException missing && directory.equals(Path.of(missing.getFile()).getParent());
            throw isRestarting ? closing(ex) : new IllegalStateException(
                "Cannot attach to the engine in " + directory + ": " + FileFailure.describe(ex), ex);
        }
        catch (final RuntimeException | Error ex)
        {
            CloseHelper.closeAll(replay, doorbell, engine);
            throw ex;
        }
    }

    private JournalReplay replay(final EngineHandle engine, final GapHandler gapHandler) throws IOException
    {
        if (!AttachOptions.replays(context))
        {
            return null;
        }

        final Path journal = engine.journal();
        if (journal == null)
        {
            throw new IOException(NO_JOURNAL);
        }

        if (sharedReplay == null)
        {
            sharedReplay = new JournalReplay(journal, context, gapHandler, host, Long.MAX_VALUE);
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

    private ClientInfo newClientInfo(final EngineFile engine, final int flags)
    {
        long id = engine.commands().nextCorrelationId() + 1;
        while (Files.exists(directory.resolve(ClientFileDescriptor.fileName(id)), LinkOption.NOFOLLOW_LINKS))
        {
            id = engine.commands().nextCorrelationId() + 1;
        }

        return new ClientInfo(
            id,
            ProcessHandle.current().pid(),
            AttachOptions.publicationRingLengthOr(context, engine.info().publicationRingLength()),
            AttachOptions.deliveryRingLengthOr(context, engine.info().deliveryRingLength()),
            flags,
            AttachOptions.topicsToDeliver(context));
    }

    private void awaitResponse(final ClientConnection connection, final Wait wait)
    {
        final long timeoutNs = context.attachTimeoutNs();
        final LocalEngine local = connection.handle.local();
        if (local != null)
        {
            // The client must receive every message that is published after its creation.
            wait.awaitUninterruptibly(() -> !local.isAdopting(connection.id()), Math.min(timeoutNs, MAX_ADOPTION_NS));
        }
        else if (timeoutNs > 0 && !wait.awaitUninterruptibly(() -> hasResponse(connection), timeoutNs))
        {
            throw new IllegalStateException(timeoutMessage());
        }

        final boolean hasEndedWithoutResponse =
            connection.state() == ClientFileDescriptor.STATE_NEW && connection.hasEngineEnded();
        final boolean isEngineClosing =
            connection.isRejected() && connection.reason() == ClientFileDescriptor.REJECTED_CLOSING;
        if (hasEndedWithoutResponse || isEngineClosing)
        {
            throw closing(null);
        }
        if (connection.isRejected())
        {
            throw new IllegalStateException(rejectionMessage(connection));
        }
    }

    private boolean hasResponse(final ClientConnection connection)
    {
        // The heartbeat comes second, so that it has seen the engine's time in the response.
        final boolean hasResponded = connection.state() != ClientFileDescriptor.STATE_NEW;
        connection.heartbeat(host.nanoTime());
        return hasResponded || connection.hasEngineEnded();
    }

    private IllegalStateException closing(final Throwable cause)
    {
        return unavailable("is closing. Connect again after it restarts.", cause);
    }

    private IllegalStateException unavailable(final String predicate, final Throwable cause)
    {
        return new EngineUnavailableException("The engine in " + directory + " " + predicate, cause);
    }

    String timeoutMessage()
    {
        return "The engine in " + directory + " did not respond within the attach timeout of " +
            Unit.TIME.format(context.attachTimeoutNs()) + ". Check whether it is stalled, or " +
            "whether its application runs its agent.";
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
