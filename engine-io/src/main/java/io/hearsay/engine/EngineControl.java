package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.keys.KeyringCommandDescriptor;
import io.hearsay.internal.keys.KeyringOperation;
import io.hearsay.internal.keys.KeyringResponse;
import io.hearsay.internal.keys.OfferedKeys;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.Doorbell;
import io.hearsay.internal.shm.DoorbellLink;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.FileFailure;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Manages the cluster keys of a running engine, from the engine's process or from another process of the same user. To
 * rotate a key, add the new key, switch to it, and remove the old key. Complete each step on every node before starting
 * the next step.
 * <p>
 * Each call blocks until the engine responds. An {@link IllegalArgumentException} means that the engine rejected the
 * command and changed nothing. After a timeout, which causes an {@link IllegalStateException}, use {@link #keys()} to
 * check whether the command took effect. The engine reads key files itself, so keys never pass through shared memory.
 * <p>
 * This class is thread-safe and executes one call at a time. To use this class on the thread that runs the engine, pass
 * the engine's {@link AgentInvoker} when connecting.
 */
public final class EngineControl implements AutoCloseable
{
    private static final long SEND_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RESPONSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long FILES_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);

    private final Path directory;
    private final Host host;
    private final EngineFile engine;
    private final DoorbellLink doorbell;
    private final Wait responseWait;
    private final OfferedKeys offered;
    private final ResponseReceiver responses;
    private final UnsafeBuffer command = new UnsafeBuffer(
        new byte[KeyringCommandDescriptor.TEXT_OFFSET + KeyringCommandDescriptor.MAX_TEXT_LENGTH]);
    private boolean isClosed;

    private EngineControl(
        final Path directory,
        final EngineFile engine,
        final AgentInvoker invoker,
        final OfferedKeys offered,
        final Host host)
    {
        this.directory = directory;
        this.host = host;
        this.engine = engine;
        doorbell = new DoorbellLink(directory, Doorbell.CONTROL_ID, new Signal(host));
        responseWait = new Wait(host, invoker, doorbell);
        this.offered = offered;
        responses = new ResponseReceiver(engine.responses());
    }

    /**
     * Connects to a running engine.
     *
     * @param directory the engine directory.
     * @return a new EngineControl, which the caller must close.
     * @throws IllegalStateException if no engine is running in the directory, or the engine belongs to another user.
     */
    public static EngineControl connect(final Path directory)
    {
        return connect(directory, null);
    }

    /**
     * Connects to an engine that may be running on the calling thread.
     *
     * @param directory the engine directory.
     * @param engineInvoker the invoker that runs the engine while a call waits, or null if another thread runs the
     *     engine.
     * @return a new EngineControl, which the caller must close.
     * @throws IllegalStateException if no engine is running in the directory, or the engine belongs to another user.
     */
    public static EngineControl connect(final Path directory, final @Nullable AgentInvoker engineInvoker)
    {
        return connect(directory, engineInvoker, null, Host.CURRENT.get());
    }

    static EngineControl connect(
        final Path directory, final AgentInvoker invoker, final OfferedKeys offered, final Host host)
    {
        try
        {
            final EngineControl control =
                new EngineControl(directory, EngineDirectory.openEngine(directory), invoker, offered, host);
            try
            {
                control.requireAlive();
                return control;
            }
            catch (final IllegalStateException ex)
            {
                control.close();
                throw ex;
            }
        }
        catch (final IOException ex)
        {
            throw new IllegalStateException(
                "Cannot open the engine in " + directory + ": " + FileFailure.describe(ex), ex);
        }
    }

    /**
     * Lists the keys that the engine accepts.
     *
     * @return one entry for each combination of key and algorithm, in the order in which the keys were added.
     * @throws IllegalStateException if this instance is closed, or the engine has stopped or does not respond.
     */
    public List<KeyStatus> keys()
    {
        return execute(KeyringOperation.LIST, "");
    }

    /**
     * Adds a key from a file to the keys that the engine accepts.
     *
     * @param keyFile the key file, which must be accessible only to the engine's user.
     * @return the keys that the engine accepts after the change.
     * @throws IllegalArgumentException if the engine cannot read the file or add the key.
     * @throws IllegalStateException if this instance is closed, or the engine has stopped or does not respond.
     */
    public List<KeyStatus> addKey(final Path keyFile)
    {
        return execute(KeyringOperation.ADD_KEY_FILE, absolute(keyFile));
    }

    /**
     * Adds a key from memory, for example from a secret store, to the keys that the engine accepts.
     *
     * @param key the 32-byte key. This method overwrites the array with zeros.
     * @return the keys that the engine accepts after the change.
     * @throws IllegalArgumentException if the key has the wrong length or the engine cannot add it.
     * @throws IllegalStateException if this instance is closed or was not created by {@link GossipEngine#control()}, or
     *     the engine has stopped or does not respond.
     */
    public List<KeyStatus> addKey(final byte[] key)
    {
        final ClusterKey clusterKey = ClusterKey.take(key);
        if (offered == null)
        {
            clusterKey.close();
            throw new IllegalStateException(
                "An in-memory key can only be added from the engine's process. Call GossipEngine.control() in that " +
                "process, or add a key file instead.");
        }

        return addOfferedKey(clusterKey);
    }

    /**
     * Derives a key from a passphrase and adds it to the keys that the engine accepts. The derivation takes about a
     * second and does not block the engine.
     *
     * @param passphraseFile a file whose first line is the passphrase. The file must be accessible only to the engine's
     *     user.
     * @return the keys that the engine accepts after the change.
     * @throws IllegalArgumentException if the engine cannot read the file or add the key.
     * @throws IllegalStateException if this instance is closed, or the engine has stopped or does not respond.
     */
    public List<KeyStatus> addPassphrase(final Path passphraseFile)
    {
        return execute(KeyringOperation.ADD_PASSPHRASE_FILE, absolute(passphraseFile));
    }

    /**
     * Rereads all key files and adds any new keys. A key that was removed with {@link #removeKey} stays removed if its
     * file has not changed.
     *
     * @return the keys that the engine accepts after the change.
     * @throws IllegalArgumentException if the engine has no key files, or cannot read a file or add its key.
     * @throws IllegalStateException if this instance is closed, or the engine has stopped or does not respond.
     */
    public List<KeyStatus> reloadKeys()
    {
        return execute(KeyringOperation.RELOAD, "");
    }

    /**
     * Selects the key that protects all subsequent outgoing packets.
     *
     * @param keyId the {@linkplain KeyStatus#keyId() ID} of a key that the engine already accepts.
     * @return the keys that the engine accepts after the change.
     * @throws IllegalArgumentException if the key is unknown.
     * @throws IllegalStateException if this instance is closed, or the engine has stopped or does not respond.
     */
    public List<KeyStatus> useKey(final String keyId)
    {
        return execute(KeyringOperation.USE_KEY, keyId);
    }

    /**
     * Removes a key, so that the engine rejects packets protected with that key.
     *
     * @param keyId the {@linkplain KeyStatus#keyId() ID} of the key.
     * @return the keys that the engine accepts after the change.
     * @throws IllegalArgumentException if the engine cannot remove the key, for example because it is used for sending.
     * @throws IllegalStateException if this instance is closed, or the engine has stopped or does not respond.
     */
    public List<KeyStatus> removeKey(final String keyId)
    {
        return execute(KeyringOperation.REMOVE_KEY, keyId);
    }

    /** Disconnects from the engine, which keeps running. Repeated calls have no effect. */
    @Override
    public synchronized void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            CloseHelper.closeAll(doorbell, engine);
        }
    }

    private synchronized List<KeyStatus> execute(final KeyringOperation operation, final String text)
    {
        return exchange(nextCorrelationId(), operation, text);
    }

    private synchronized List<KeyStatus> addOfferedKey(final ClusterKey key)
    {
        final long correlationId;
        try
        {
            correlationId = nextCorrelationId();
        }
        catch (final IllegalStateException ex)
        {
            key.close();
            throw ex;
        }

        offered.offer(correlationId, key);
        try
        {
            return exchange(correlationId, KeyringOperation.ADD_OFFERED_KEY, "");
        }
        finally
        {
            final ClusterKey unused = offered.take(correlationId);
            if (unused != null)
            {
                unused.close();
            }
        }
    }

    private long nextCorrelationId()
    {
        if (isClosed)
        {
            throw new IllegalStateException("This EngineControl is closed. Connect again.");
        }

        return engine.commands().nextCorrelationId();
    }

    private List<KeyStatus> exchange(final long correlationId, final KeyringOperation operation, final String text)
    {
        final long missed = responses.missedCount();
        send(KeyringCommandDescriptor.encode(command, correlationId, operation, text));
        final long timeoutNs = operation.readsFiles() ? FILES_TIMEOUT_NS : RESPONSE_TIMEOUT_NS;
        final KeyringResponse[] received = new KeyringResponse[1];
        final BooleanSupplier hasResponse = () ->
        {
            received[0] = responses.poll(correlationId);
            return received[0] != null;
        };
        if (!await(hasResponse, timeoutNs))
        {
            throw new IllegalStateException("The engine in " + directory + " did not respond within " +
                TimeUnit.NANOSECONDS.toSeconds(timeoutNs) + " s" +
                (responses.missedCount() > missed ? ", or its response was overwritten" : "") +
                ". List the keys to check whether the command took effect.");
        }
        final KeyringResponse response = received[0];
        if (response.error() != null)
        {
            throw new IllegalArgumentException(response.error());
        }

        return response.entries().stream().map(KeySnapshot::of).toList();
    }

    private void send(final int length)
    {
        if (!await(
            () -> engine.commands().write(CommandDescriptor.KEYRING_TYPE_ID, command, 0, length), SEND_TIMEOUT_NS))
        {
            throw new IllegalStateException(
                "The engine in " + directory + " is not accepting commands. Check whether it is stalled.");
        }
        if (engine.takeAsleep())
        {
            doorbell.wakeEngine();
        }
    }

    private boolean await(final BooleanSupplier condition, final long timeoutNs)
    {
        return responseWait.awaitUninterruptibly(() ->
        {
            final boolean isMet = condition.getAsBoolean();
            if (!isMet)
            {
                requireAlive();
            }
            return isMet;
        }, timeoutNs);
    }

    private void requireAlive()
    {
        if (!engine.isAlive(host.time()))
        {
            throw new IllegalStateException("The engine in " + directory + " (process ID " + engine.info().pid() +
                ") is no longer running. Restart it.");
        }
    }

    private static String absolute(final Path file)
    {
        return file.toAbsolutePath().normalize().toString();
    }
}
