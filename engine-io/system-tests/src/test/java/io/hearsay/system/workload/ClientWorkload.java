package io.hearsay.system.workload;

import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

import io.hearsay.GapCause;
import io.hearsay.GapException;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.system.check.ClientHistory.Kind;
import io.hearsay.system.check.ClientHistory.Mode;
import io.hearsay.system.check.ClientTraces;

/**
 * An application that uses another node's engine. It subscribes, publishes numbered messages, reads a key that always
 * exists, and registers itself once with ephemeral entries. One thread calls all methods except {@link #onError}.
 */
public abstract sealed class ClientWorkload permits PollingWorkload, TypedWorkload
{
    /** The topic on which the clients publish. */
    public static final String FEED = "feed";
    static final String TABLE = "clients";
    static final String CONSTANT_KEY = "constant";

    /** Receives the observations, on any thread. */
    public interface Recorder
    {
        void add(Kind kind, String text);

        void onMessage(String payload);
    }

    final String name;
    final Recorder recorder;
    /** The ephemeral keys that have to be written, because no write is pending or confirmed. */
    private final Queue<String> unregisteredKeys = new ConcurrentLinkedQueue<>();
    private boolean wasAvailable;
    private boolean hadKey;
    private int messageCount;

    ClientWorkload(final String name, final Recorder recorder)
    {
        this.name = name;
        this.recorder = recorder;
        unregisteredKeys.addAll(List.of(name, ClientTraces.SHARED_KEY));
    }

    public static ClientWorkload of(final String name, final Mode mode, final Recorder recorder)
    {
        return mode == Mode.TYPED ? new TypedWorkload(name, recorder) : new PollingWorkload(name, mode, recorder);
    }

    /** Waits for the engine in a directory, and returns false if the client cannot attach. */
    public final boolean connect(final Path directory)
    {
        recorder.add(Kind.CONNECTING, "");
        try
        {
            attach(directory);
            recorder.add(Kind.CONNECTED, "");
            return true;
        }
        catch (final RuntimeException ex)
        {
            recorder.add(Kind.CONNECT_FAILED, ex.toString());
            return false;
        }
    }

    /** Polls, and samples the state and the table. Returns the number of messages. */
    public final int doWork()
    {
        if (wasAvailable != isAvailable())
        {
            wasAvailable = !wasAvailable;
            recorder.add(wasAvailable ? Kind.AVAILABLE : Kind.UNAVAILABLE, "");
        }
        final boolean hasKey = get(CONSTANT_KEY) != null;
        if (hadKey && !hasKey)
        {
            recorder.add(Kind.KEY_ABSENT, CONSTANT_KEY);
        }
        hadKey = hasKey;
        return poll();
    }

    /** Writes an ephemeral entry that has never been confirmed. Only Hearsay restores a confirmed entry. */
    public final void register()
    {
        final String key = wasAvailable ? unregisteredKeys.poll() : null;
        if (key != null)
        {
            putEphemeral(key).exceptionally(error ->
            {
                recorder.add(Kind.UNCONFIRMED, key);
                unregisteredKeys.add(key);
                return null;
            });
        }
    }

    /** Publishes the next message, unless the client is known to be unavailable. */
    public final void publish()
    {
        if (wasAvailable)
        {
            final String number = Integer.toString(messageCount++);
            final CompletableFuture<?> receipt = publish(name + " " + number);
            if (!receipt.isCompletedExceptionally())
            {
                recorder.add(Kind.COMMITTED, number);
            }
            receipt.whenComplete(
                (result, error) -> recorder.add(error == null ? Kind.CONFIRMED : Kind.UNCONFIRMED, number));
        }
    }

    /** Records an error from the client's error handler or from the log of its process. */
    public final void onError(final Throwable error)
    {
        final Warning.Code code = error instanceof Warning warning ? warning.code() : null;
        if (error instanceof GapException lost)
        {
            recorder.add(Kind.GAP, lost.gap().cause().name());
        }
        else if (code == Warning.Code.CLIENT_GAP)
        {
            Stream.of(GapCause.values()).filter(cause -> error.getMessage().contains(cause.explanation()))
                .forEach(cause -> recorder.add(Kind.GAP, cause.name()));
        }
        else
        {
            recorder.add(
                code == Warning.Code.CLIENT_DISCONNECTED ? Kind.DISCONNECTED : Kind.ERROR,
                code == null ? error.toString() : code + ": " + error.getMessage());
        }
    }

    public final void close()
    {
        recorder.add(Kind.CLOSING, "");
        detach();
        recorder.add(Kind.CLOSED, "");
    }

    /** Returns true if the client has lost its connection and does not reattach. */
    public boolean isTerminated()
    {
        return false;
    }

    int poll()
    {
        return 0;
    }

    abstract void attach(Path directory);

    abstract boolean isAvailable();

    abstract String get(String key);

    abstract CompletableFuture<?> putEphemeral(String key);

    abstract CompletableFuture<?> publish(String text);

    abstract void detach();
}
