package io.hearsay.internal.shm;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.host.Host;

/**
 * Makes an engine available to its own process, without its directory and without a duty cycle. A client is admitted on
 * the thread that creates it, and the engine adopts it at the start of the next cycle. Thread-safe.
 */
public final class LocalEngine implements AutoCloseable
{
    private static final Map<Path, LocalEngine> BY_DIRECTORY = new ConcurrentHashMap<>();

    private final Host host;
    private final EngineFiles files;
    private final Doorbell doorbell;
    private final Owner owner;
    private final BooleanSupplier dependsOnCaller;
    private boolean isClosed;

    /** The engine's side of an attachment within one process. All methods are thread-safe. */
    public interface Owner
    {
        /**
         * Takes the ownership of a client's memory, and sets its state to attached or rejected. The state remains new
         * if the client must wait for the slot of one that is detaching.
         */
        void admit(ClientFile file);

        /** Returns true if another thread is about to adopt the client, but may accept messages before it does. */
        boolean isAdopting(long clientId);
    }

    /** Announces a started engine to the clients in all processes. */
    public LocalEngine(
        final Host host,
        final EngineFiles files,
        final Doorbell doorbell,
        final Owner owner,
        final BooleanSupplier dependsOnCaller)
    {
        this.host = host;
        this.files = files;
        this.doorbell = doorbell;
        this.owner = owner;
        this.dependsOnCaller = dependsOnCaller;
        BY_DIRECTORY.put(key(files.directory().path()), this);
        files.file().onStarted();
    }

    /** Returns the engine of a directory, or null if it does not run in this JVM. */
    public static LocalEngine find(final Path directory)
    {
        return BY_DIRECTORY.get(key(directory));
    }

    private static Path key(final Path directory)
    {
        return directory.toAbsolutePath().normalize();
    }

    /** Returns the engine's host. Each host of a simulation is a separate process. */
    public Host host()
    {
        return host;
    }

    public Doorbell doorbell()
    {
        return doorbell;
    }

    EngineDirectory directory()
    {
        return files.directory();
    }

    /** Returns a handle that the caller must close, or null if the engine has closed. */
    public synchronized EngineHandle open()
    {
        return isClosed ? null : new EngineHandle(directory().path(), openFile(), files.table().share(), this);
    }

    /** Returns a view that the caller must close, or null if the engine has closed. */
    public synchronized EngineFile openFile()
    {
        return isClosed ? null : files.file().share();
    }

    /** See {@link Owner#admit}. The caller still closes its own view. */
    public void admit(final ClientFile file)
    {
        owner.admit(file.share());
        doorbell.wakeEngine();
    }

    /** See {@link Owner#isAdopting}. */
    public boolean isAdopting(final long clientId)
    {
        return owner.isAdopting(clientId);
    }

    /** Returns true if the engine cannot run while the caller waits. May block the engine's thread briefly. */
    public boolean dependsOnCaller()
    {
        return dependsOnCaller.getAsBoolean();
    }

    /** Prevents further views. The engine must call this method before it closes its files. */
    @Override
    public synchronized void close()
    {
        isClosed = true;
        BY_DIRECTORY.remove(key(directory().path()), this);
    }
}
