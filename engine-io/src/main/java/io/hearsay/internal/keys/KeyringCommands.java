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
 * Executes commands to the keyring and answers each of them. Errors go to the sender, or to the error log if there is
 * none. {@link KeyLoader} reads files for one command at a time; commands that need no file do not wait for it.
 */
public final class KeyringCommands implements AutoCloseable
{
    /** Most files that a reload reads again. */
    static final int MAX_SOURCES = 64;

    private static final int MAX_SHOWN_LENGTH = 64;

    private final Keyring keyring;
    private final String clusterName;
    private final BroadcastTransmitter answers;
    private final UnsafeBuffer answer = new UnsafeBuffer(ByteBuffer.allocateDirect(KeyringResponse.MAX_LENGTH));
    private final ErrorHandler errorHandler;
    private final KeyLoader loader;
    /** Keys by file. A reload adds nothing while a file holds the same key, so a removed key stays removed. */
    private final Map<KeySource, Integer> known;
    private final OfferedKeys offered = new OfferedKeys();
    private Consumer<LoadedKeys> onLoaded;

    /** The protocol closes the keyring. The error handler gets errors that have no sender. */
    public KeyringCommands(
        final Keyring keyring, final InitialKeys origin, final AtomicBuffer answers, final ErrorHandler errorHandler)
    {
        this(keyring, origin, answers, errorHandler, source -> source.read(origin.clusterName()));
    }

    KeyringCommands(
        final Keyring keyring,
        final InitialKeys origin,
        final AtomicBuffer answers,
        final ErrorHandler errorHandler,
        final KeyLoader.KeyReader reader)
    {
        this.keyring = keyring;
        clusterName = origin.clusterName();
        this.answers = new BroadcastTransmitter(answers);
        this.errorHandler = errorHandler;
        loader = new KeyLoader(reader);
        known = new LinkedHashMap<>(origin.sources());
    }

    /** Keys of the same process, to be added by commands. */
    public OfferedKeys offered()
    {
        return offered;
    }

    /** Execute a command. Its contents are hostile; offset and length lie in the buffer. */
    public void onCommand(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < KeyringCommandDescriptor.TEXT_OFFSET)
        {
            errorHandler.onError(new IllegalArgumentException("a command to the keyring is too short"));
            return;
        }

        final long correlationId = buffer.getLong(offset + KeyringCommandDescriptor.CORRELATION_ID_OFFSET);
        final int number = buffer.getInt(offset + KeyringCommandDescriptor.OPERATION_OFFSET);
        try
        {
            final String text = KeyringCommandDescriptor.text(buffer, offset, length);
            if (execute(correlationId, KeyringOperation.numbered(number), text))
            {
                send(KeyringResponse.encode(answer, correlationId, keyring.entries()));
            }
        }
        catch (final IllegalArgumentException | IllegalStateException ex)
        {
            send(KeyringResponse.encode(answer, correlationId, ex.getMessage()));
        }
    }

    /** Finish commands that waited for files. Call it in each duty cycle. */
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
                send(KeyringResponse.encode(answer, loaded.correlationId(), loaded.failure()));
            }
            else
            {
                onLoaded.accept(loaded);
                send(KeyringResponse.encode(answer, loaded.correlationId(), keyring.entries()));
            }
        }
        catch (final IllegalArgumentException | IllegalStateException ex)
        {
            send(KeyringResponse.encode(answer, loaded.correlationId(), ex.getMessage()));
        }

        return 1;
    }

    /** Waits for no receiver: a slow one misses the answer. */
    private void send(final int length)
    {
        try
        {
            answers.transmit(KeyringResponse.TYPE_ID, answer, 0, length);
        }
        catch (final IndexOutOfBoundsException | IllegalArgumentException ex)
        {
            // The buffer's positions are corrupt: the sender gets no answer.
            errorHandler.onError(ex);
        }
    }

    /** Overwrite pending keys. Idempotent. */
    @Override
    public void close()
    {
        loader.close();
        offered.close();
    }

    /** False if the answer comes later. */
    private boolean execute(final long correlationId, final KeyringOperation operation, final String text)
    {
        switch (operation)
        {
            case LIST ->
            {
                // The answer lists the entries.
            }
            case ADD_KEY_FILE -> add(correlationId, new KeySource(path(text), false));
            case ADD_PASSPHRASE_FILE -> add(correlationId, new KeySource(path(text), true));
            case RELOAD -> reload(correlationId);
            case USE_KEY -> keyring.useKey(keyId(text));
            case REMOVE_KEY -> keyring.removeKey(keyId(text));
            case ADD_OFFERED_KEY -> addOffered(correlationId);
            default -> throw new IllegalArgumentException("operation " + operation + " is not supported");
        }

        return !operation.readsFiles();
    }

    private void add(final long correlationId, final KeySource source)
    {
        requireReady();
        if (!known.containsKey(source) && known.size() == MAX_SOURCES)
        {
            throw new IllegalArgumentException(
                "keys came from " + MAX_SOURCES + " different files already: take one of them");
        }

        onLoaded = this::onAdded;
        loader.start(correlationId, List.of(source), Set.of());
    }

    private void onAdded(final LoadedKeys loaded)
    {
        final ClusterKey key = loaded.keys().get(0);
        keyring.addKey(key);
        known.put(loaded.sources().get(0), key.id());
    }

    private void reload(final long correlationId)
    {
        requireReady();
        if (known.isEmpty())
        {
            throw new IllegalArgumentException("no key of this engine came from a file");
        }

        final Set<KeySource> dispensable = new HashSet<>(known.keySet());
        dispensable.removeIf(source -> hasKey(known.get(source)));
        onLoaded = this::onReloaded;
        loader.start(correlationId, List.copyOf(known.keySet()), dispensable);
    }

    private void onReloaded(final LoadedKeys loaded)
    {
        final List<Integer> added = new ArrayList<>();
        try
        {
            for (int i = 0; i < loaded.keys().size(); i++)
            {
                final ClusterKey key = loaded.keys().get(i);
                if (key != null && key.id() != known.get(loaded.sources().get(i)))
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
            // All or nothing.
            added.forEach(keyring::removeKey);
            throw ex;
        }

        for (int i = 0; i < loaded.keys().size(); i++)
        {
            if (loaded.keys().get(i) != null)
            {
                known.put(loaded.sources().get(i), loaded.keys().get(i).id());
            }
        }
    }

    private void addOffered(final long correlationId)
    {
        try (ClusterKey key = offered.take(correlationId))
        {
            if (key == null)
            {
                throw new IllegalArgumentException("no key was offered for this command");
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
            throw new IllegalArgumentException("this node sends in clear text, so it has no keys and one algorithm");
        }
        if (loader.isBusy())
        {
            throw new IllegalArgumentException("busy: another command is reading key files, try again");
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
            throw new IllegalArgumentException("the text is not a valid path", ex);
        }
        if (!path.isAbsolute())
        {
            throw new IllegalArgumentException("the path of the file is not absolute");
        }

        return path.normalize();
    }

    private static int keyId(final String text)
    {
        if (!ClusterKey.isId(text))
        {
            throw new IllegalArgumentException("'" + shown(text) + "' is no key id: that is 8 hexadecimal digits");
        }

        return ClusterKey.parseId(text);
    }

    private static String shown(final String text)
    {
        return text.length() <= MAX_SHOWN_LENGTH ? text : text.substring(0, MAX_SHOWN_LENGTH) + "…";
    }
}
