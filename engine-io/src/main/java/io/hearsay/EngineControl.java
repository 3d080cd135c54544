package io.hearsay;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.keys.KeyringCommandDescriptor;
import io.hearsay.internal.keys.KeyringOperation;
import io.hearsay.internal.keys.KeyringResponse;
import io.hearsay.internal.keys.OfferedKeys;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.FileFailure;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Changes the keys of a running engine, from its process or another one of the same user. A cluster
 * changes its key in three steps, each on every node before the next: add the new key, use it, remove the old one.
 * <p>
 * Each call waits for the engine's answer and returns the resulting keys. An IllegalArgumentException has the reason
 * why the engine refused, and nothing has changed; after an IllegalStateException there was no answer in time: check
 * {@link #keys()}. No key goes through shared memory: the engine reads the files itself.
 * <p>
 * Any thread but the one that runs the engine, unless its invoker is given; one call at a time.
 */
public final class EngineControl implements AutoCloseable
{
    private static final long SEND_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RESPONSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long FILES_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);

    private final Path directory;
    private final Host host;
    private final EngineFile engine;
    private final AgentInvoker invoker;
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
        this.invoker = invoker;
        this.offered = offered;
        responses = new ResponseReceiver(engine.responses());
    }

    /**
     * Connect to the running engine in a directory.
     *
     * @throws IllegalStateException if there is no live engine, or it belongs to another user.
     */
    public static EngineControl connect(final Path directory)
    {
        return connect(directory, null);
    }

    /**
     * Connect to an engine whose agent the calling thread runs.
     *
     * @param engineInvoker of its agent, invoked while a call waits; null if another thread runs it.
     * @throws IllegalStateException if there is no live engine, or it belongs to another user.
     */
    public static EngineControl connect(final Path directory, final AgentInvoker engineInvoker)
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
            throw new IllegalStateException("there is no engine in " + directory + ": " + FileFailure.describe(ex), ex);
        }
    }

    /** An entry for each accepted key with each accepted algorithm, keys in the order of their addition. */
    public List<KeyStatus> keys()
    {
        return execute(KeyringOperation.LIST, "");
    }

    /** Also accept packets under the key in a file that only the engine's user can access. */
    public List<KeyStatus> addKey(final Path keyFile)
    {
        return execute(KeyringOperation.ADD_KEY_FILE, absolute(keyFile));
    }

    /**
     * Also accept packets under a key that is in no file, for example from a vault.
     *
     * @param key 32 bytes, overwritten with zeros.
     * @throws IllegalStateException also if this control is not one of {@link GossipEngine#control()}.
     */
    public List<KeyStatus> addKey(final byte[] key)
    {
        final ClusterKey clusterKey = ClusterKey.take(key);
        if (offered == null)
        {
            clusterKey.close();
            throw new IllegalStateException(
                "a key without a file can only be added in the engine's process: use GossipEngine.control()");
        }

        return addOfferedKey(clusterKey);
    }

    /**
     * Also accept packets under the key derived from a passphrase: the first line of a file that only the engine's user
     * can access. The engine continues to work while it derives the key, which takes about a second.
     */
    public List<KeyStatus> addPassphrase(final Path passphraseFile)
    {
        return execute(KeyringOperation.ADD_PASSPHRASE_FILE, absolute(passphraseFile));
    }

    /**
     * Read all files of keys again, and accept the keys that are new in them. A removed key stays removed until its
     * file holds another key or it is added again.
     */
    public List<KeyStatus> reloadKeys()
    {
        return execute(KeyringOperation.RELOAD, "");
    }

    /** Send under an accepted key from the next packet on. */
    public List<KeyStatus> useKey(final String keyId)
    {
        return execute(KeyringOperation.USE_KEY, keyId);
    }

    /** No longer accept packets under a key, which must not be the one used for sending. */
    public List<KeyStatus> removeKey(final String keyId)
    {
        return execute(KeyringOperation.REMOVE_KEY, keyId);
    }

    /** Release the engine's file; the engine continues. Idempotent. */
    @Override
    public synchronized void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            engine.close();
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
            throw new IllegalStateException("this control is closed");
        }

        return engine.commands().nextCorrelationId();
    }

    private List<KeyStatus> exchange(final long correlationId, final KeyringOperation operation, final String text)
    {
        final long missed = responses.missedCount();
        send(KeyringCommandDescriptor.encode(command, correlationId, operation, text));
        final long timeoutNs = operation.readsFiles() ? FILES_TIMEOUT_NS : RESPONSE_TIMEOUT_NS;
        final long deadlineNs = host.nanoTime() + timeoutNs;
        KeyringResponse response = responses.poll(correlationId);
        while (response == null)
        {
            requireAlive();
            if (deadlineNs - host.nanoTime() < 0)
            {
                throw new IllegalStateException("the engine in " + directory + " did not answer in " +
                    TimeUnit.NANOSECONDS.toSeconds(timeoutNs) + " s" +
                    (responses.missedCount() > missed ? ", or its answer was overwritten by others" : ""));
            }
            EngineLink.pause(host, invoker);
            response = responses.poll(correlationId);
        }
        if (response.refusal() != null)
        {
            throw new IllegalArgumentException(response.refusal());
        }

        return KeyStatus.listOf(response.entries());
    }

    private void send(final int length)
    {
        final long deadlineNs = host.nanoTime() + SEND_TIMEOUT_NS;
        while (!engine.commands().write(CommandDescriptor.KEYRING_TYPE_ID, command, 0, length))
        {
            requireAlive();
            if (deadlineNs - host.nanoTime() < 0)
            {
                throw new IllegalStateException("the engine in " + directory + " does not take commands");
            }
            EngineLink.pause(host, invoker);
        }
    }

    private void requireAlive()
    {
        if (!engine.isAlive(host.time()))
        {
            throw new IllegalStateException("the engine in " + directory + ", process id " + engine.info().pid() +
                ", is no longer running");
        }
    }

    private static String absolute(final Path file)
    {
        return file.toAbsolutePath().normalize().toString();
    }
}
