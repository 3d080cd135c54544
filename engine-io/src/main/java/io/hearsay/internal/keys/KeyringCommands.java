package io.hearsay.internal.keys;

import java.nio.ByteBuffer;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.Keyring;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastTransmitter;

/**
 * Executes keyring commands and sends a response to each. Errors are returned to the requester, or logged if no
 * response is possible. Commands that read key files run in the background, and only one may be in progress. Commands
 * that need no file execute immediately.
 */
public final class KeyringCommands implements AutoCloseable
{
    /** Maximum number of key files that are tracked for reloading. */
    static final int MAX_SOURCES = 64;

    private static final int MAX_SHOWN_LENGTH = 64;

    private final Keyring keyring;
    private final String clusterName;
    private final BroadcastTransmitter responses;
    private final UnsafeBuffer response = new UnsafeBuffer(ByteBuffer.allocateDirect(KeyringResponse.MAX_LENGTH));
    private final ErrorHandler errorHandler;
    private final KeyLoader loader;
    /**
     * The ID of the key last read from each file. A reload skips files that still contain the same key. Otherwise it
     * would add back a key that the operator has removed from the keyring.
     */
    private final Map<KeySource, Integer> keyIdBySource;
    private final OfferedKeys offered = new OfferedKeys();
    private Consumer<LoadedKeys> onLoaded;

    /**
     * Creates a handler for commands that manage the given keyring. The caller remains responsible for closing the
     * keyring. Errors that cannot be returned to the sender of a command are passed to the error handler.
     */
    public KeyringCommands(
        final Keyring keyring, final InitialKeys initialKeys, final AtomicBuffer responses,
        final ErrorHandler errorHandler)
    {
        this(keyring, initialKeys, responses, errorHandler, source -> source.read(initialKeys.clusterName()));
    }

    KeyringCommands(
        final Keyring keyring,
        final InitialKeys initialKeys,
        final AtomicBuffer responses,
        final ErrorHandler errorHandler,
        final KeyLoader.KeyReader reader)
    {
        this.keyring = keyring;
        clusterName = initialKeys.clusterName();
        this.responses = new BroadcastTransmitter(responses);
        this.errorHandler = errorHandler;
        loader = new KeyLoader(reader);
        keyIdBySource = new LinkedHashMap<>(initialKeys.sources());
    }

    /** Returns the object through which application threads in this process pass in-memory keys to the engine. */
    public OfferedKeys offered()
    {
        return offered;
    }

    /**
     * Executes a keyring command from a buffer. This method validates the command's contents, but the caller must
     * ensure that the offset and length are within the buffer.
     */
    public void onCommand(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < KeyringCommandDescriptor.TEXT_OFFSET)
        {
            errorHandler.onError(
                new IllegalArgumentException("Ignoring a keyring command that is too short (" + length + " bytes)."));
            return;
        }

        final long correlationId = buffer.getLong(offset + KeyringCommandDescriptor.CORRELATION_ID_OFFSET);
        final int number = buffer.getInt(offset + KeyringCommandDescriptor.OPERATION_OFFSET);
        try
        {
            final String text = KeyringCommandDescriptor.text(buffer, offset, length);
            if (execute(correlationId, KeyringOperation.numbered(number), text))
            {
                send(KeyringResponse.encode(response, correlationId, keyring.entries()));
            }
        }
        catch (final IllegalArgumentException | IllegalStateException ex)
        {
            send(KeyringResponse.encode(response, correlationId, ex.getMessage()));
        }
    }

    /**
     * Completes a pending keyring command if the key files that it needs have finished loading in the background.
     * Called in every duty cycle.
     */
    public int doWork()
    {
        final LoadedKeys loaded = loader.isBusy() ? loader.poll() : null;
        if (loaded == null)
        {
            return 0;
        }

        try (loaded)
        {
            if (loaded.failure() != null)
            {
                send(KeyringResponse.encode(response, loaded.correlationId(), loaded.failure()));
            }
            else
            {
                onLoaded.accept(loaded);
                send(KeyringResponse.encode(response, loaded.correlationId(), keyring.entries()));
            }
        }
        catch (final IllegalArgumentException | IllegalStateException ex)
        {
            send(KeyringResponse.encode(response, loaded.correlationId(), ex.getMessage()));
        }

        return 1;
    }

    /** Sets the action with which another thread reports that it has read key files. */
    public void wakeWith(final Runnable waker)
    {
        loader.onResult(waker);
    }

    /** Returns true if {@link #doWork()} has a command to complete. */
    public boolean hasWork()
    {
        return loader.hasResult();
    }

    /** Writes a command response to the shared broadcast buffer without blocking. A slow reader may miss it. */
    private void send(final int length)
    {
        try
        {
            responses.transmit(KeyringResponse.TYPE_ID, response, 0, length);
        }
        catch (final IndexOutOfBoundsException | IllegalArgumentException ex)
        {
            // The response to the command cannot be sent, because the shared-memory response buffer is corrupt.
            errorHandler.onError(ex);
        }
    }

    /** Zeroes all keys that are waiting to be added. Idempotent. */
    @Override
    public void close()
    {
        loader.close();
        offered.close();
    }

    /**
     * Executes a command that lists or changes the engine's keys. Returns true if the command has finished, or false if
     * it is still waiting for key files to be read.
     */
    private boolean execute(final long correlationId, final KeyringOperation operation, final String text)
    {
        switch (operation)
        {
            case LIST ->
            {
                // The LIST command needs no action, because every success response includes the keyring entries.
            }
            case ADD_KEY_FILE -> add(correlationId, new KeySource(path(text), false));
            case ADD_PASSPHRASE_FILE -> add(correlationId, new KeySource(path(text), true));
            case RELOAD -> reload(correlationId);
            case USE_KEY -> keyring.useKey(keyId(text));
            case REMOVE_KEY -> keyring.removeKey(keyId(text));
            case ADD_OFFERED_KEY -> addOffered(correlationId);
            default -> throw new IllegalArgumentException("Unsupported keyring operation " + operation + ".");
        }

        return !operation.readsFiles();
    }

    private void add(final long correlationId, final KeySource source)
    {
        requireReady();
        if (!keyIdBySource.containsKey(source) && keyIdBySource.size() == MAX_SOURCES)
        {
            throw new IllegalArgumentException(
                "Keys were already loaded from " + MAX_SOURCES +
                " different files, which is the limit. Reuse one of those paths.");
        }

        onLoaded = this::onAdded;
        loader.start(correlationId, List.of(source), Set.of());
    }

    private void onAdded(final LoadedKeys loaded)
    {
        final ClusterKey key = loaded.keys().get(0);
        keyring.addKey(key);
        keyIdBySource.put(loaded.sources().get(0), key.id());
    }

    private void reload(final long correlationId)
    {
        requireReady();
        if (keyIdBySource.isEmpty())
        {
            throw new IllegalArgumentException(
                "Cannot reload keys: this engine has not loaded any key from a file. Add a key file with 'hearsay " +
                "keys add FILE'.");
        }

        final Set<KeySource> optional = new HashSet<>(keyIdBySource.keySet());
        optional.removeIf(source -> hasKey(keyIdBySource.get(source)));
        onLoaded = this::onReloaded;
        loader.start(correlationId, List.copyOf(keyIdBySource.keySet()), optional);
    }

    private void onReloaded(final LoadedKeys loaded)
    {
        final List<Integer> added = new ArrayList<>();
        try
        {
            for (int i = 0; i < loaded.keys().size(); i++)
            {
                final ClusterKey key = loaded.keys().get(i);
                if (key != null && key.id() != keyIdBySource.get(loaded.sources().get(i)))
                {
                    final boolean isNew = !hasKey(key.id());
                    keyring.addKey(key);
                    if (isNew)
                    {
                        added.add(key.id());
                    }
                }
            }
        }
        catch (final IllegalArgumentException ex)
        {
            // Roll back the keys added so far, so that the reload is atomic.
            added.forEach(keyring::removeKey);
            throw ex;
        }

        for (int i = 0; i < loaded.keys().size(); i++)
        {
            if (loaded.keys().get(i) != null)
            {
                keyIdBySource.put(loaded.sources().get(i), loaded.keys().get(i).id());
            }
        }
    }

    private void addOffered(final long correlationId)
    {
        try (ClusterKey key = offered.take(correlationId))
        {
            if (key == null)
            {
                throw new IllegalArgumentException("Cannot add the key: the engine's process did not supply a key.");
            }
            try (ClusterKey named = key.forCluster(clusterName))
            {
                keyring.addKey(named);
            }
        }
    }

    private void requireReady()
    {
        if (keyring.algorithm() == Algorithm.NONE.number())
        {
            throw new IllegalArgumentException(
                "Cannot change keys: this node is insecure and sends plaintext. Restart it with a cluster key.");
        }
        if (loader.isBusy())
        {
            throw new IllegalArgumentException("The engine is busy reading key files for another command. Try again.");
        }
    }

    private boolean hasKey(final int keyId)
    {
        for (final KeyringEntry entry : keyring.entries())
        {
            if (entry.keyId() == keyId)
            {
                return true;
            }
        }

        return false;
    }

    private static Path path(final String text)
    {
        final Path path;
        try
        {
            path = Path.of(text);
        }
        catch (final InvalidPathException ex)
        {
            throw new IllegalArgumentException("The key file name is not a valid path.", ex);
        }
        if (!path.isAbsolute())
        {
            throw new IllegalArgumentException("The key file path is not absolute. Specify the full path.");
        }

        return path.normalize();
    }

    private static int keyId(final String text)
    {
        if (!ClusterKey.isId(text))
        {
            throw new IllegalArgumentException(
                "Invalid key ID '" + abbreviate(text) + "': expected 8 hexadecimal digits.");
        }

        return ClusterKey.parseId(text);
    }

    private static String abbreviate(final String text)
    {
        return text.length() <= MAX_SHOWN_LENGTH ? text : text.substring(0, MAX_SHOWN_LENGTH) + "…";
    }
}
