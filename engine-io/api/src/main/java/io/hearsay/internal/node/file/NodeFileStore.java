package io.hearsay.internal.node.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.hearsay.Codec;
import io.hearsay.FileInfo;
import io.hearsay.FileStore;
import io.hearsay.FileTransfer;
import io.hearsay.Hearsay;
import io.hearsay.HearsayException;
import io.hearsay.Member;
import io.hearsay.NodeClosedException;
import io.hearsay.NotAuthorizedException;
import io.hearsay.NotSyncedException;
import io.hearsay.OpenFile;
import io.hearsay.Receipt;
import io.hearsay.StoredFile;
import io.hearsay.Subscription;
import io.hearsay.Table;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.Callbacks;
import io.hearsay.internal.node.file.StoreDirectory.Upload;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Implements {@link FileStore} on the application's threads, and connects a {@link StoreAgent} to its node. */
@NullMarked
final class NodeFileStore implements FileStore
{
    private static final long SYNC_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(35);
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private final Hearsay node;
    private final Host host;
    private final Callbacks callbacks;
    private final Table<byte[]> table;
    private final StoreContext store;
    private final AgentThread thread;
    private final Announcer announcer;
    private final StoreAgent agent;
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
    private final List<FileListener> listeners = new ArrayList<>();
    /** The puts and removals that wait for the initial sync, because their versions must exceed the existing ones. */
    private final List<Deferred> deferred = new ArrayList<>();
    /** The incomplete futures, which fail when the store closes. Their stages must not block. */
    private final Set<CompletableFuture<?>> futures = Collections.synchronizedSet(new LinkedHashSet<>());
    private final CompletableFuture<Void> synced;
    private final CompletableFuture<Void> ready;
    /** Completes and is replaced after the initial sync, and after each version or removal. */
    private volatile CompletableFuture<Void> changed;
    private volatile boolean isServing;
    private volatile boolean isNodeClosing;

    private record Deferred(long deadlineNs, CompletableFuture<Receipt> future, Runnable action)
    {
    }

    /** Opens a store. A guest has a filter, which selects the names that it fetches. */
    NodeFileStore(
        final FileStores.Owner owner,
        final String name,
        final StoreDirectory directory,
        final @Nullable Predicate<String> guestFilter) throws IOException
    {
        node = owner.node();
        host = owner.host();
        callbacks = owner.callbacks();
        table = owner.tables().reservedTable(Catalog.PREFIX + name, Codec.bytes());
        thread = new AgentThread(host, "hearsay-files-" + name, callbacks.errors::onError);
        store = new StoreContext(
            name, host.random(), guestFilter == null ? _ -> true : guestFilter, directory, new Catalog(),
            new ChunkClient(node, name, thread), new HashMap<>(), new ConcurrentHashMap<>(), callbacks.conditions,
            new Random(host.random()), new byte[Manifest.CHUNK_LENGTH]);
        announcer = new Announcer(host, table, store.holderId(), guestFilter != null, owner.mayWriteTables());
        agent = new StoreAgent(host, store, announcer, thread, this::onApplied);
        synced = newFuture();
        changed = newFuture();
        final CompletableFuture<Void> announced = newFuture();
        agent.ready().thenRun(() -> announced.complete(null));
        ready = forApplication(announced);

        subscriptions.add(node.onMember((event, member) -> thread.execute(() -> onMember(event, member))));
        subscriptions.add(node.onState(this::onState));
        final Subscription catalog = table.watch(agent::onChange, thread);
        subscriptions.add(catalog);
        catalog.ready().thenRunAsync(this::onSynced, thread);
        thread.start(this::doWork, this::onStop, directory::close);
    }

    private void onState(final Hearsay.State state)
    {
        if (state == Hearsay.State.CLOSED || state == Hearsay.State.FAILED)
        {
            isNodeClosing = true;
            thread.stop();
        }
    }

    private void onMember(final Member.Event event, final Member member)
    {
        final boolean isPresent = event == Member.Event.JOINED || event == Member.Event.UPDATED;
        store.members().compute(member.nodeId(), (_, _) -> isPresent ? member : null);
        agent.onPeersChanged();
    }

    private void onSynced()
    {
        tryServe();
        agent.onSynced();
        synced.complete(null);
        deferred.forEach(each -> each.action.run());
        deferred.clear();
        wakeReaders();
    }

    /** Serves the endpoint once the rules permit it. A node that may not write tables is unknown as a holder. */
    private void tryServe()
    {
        if (isServing || !announcer.mayWrite())
        {
            return;
        }
        try
        {
            subscriptions.add(
                node.endpoint(ChunkRequest.endpointName(name(), store.holderId()), Codec.bytes(), Codec.bytes())
                .serveSync(message -> respond(ChunkRequest.decode(message.value()))));
            isServing = true;
        }
        catch (final NotAuthorizedException _)
        {
            // The node can still fetch files, and a put names the missing rule.
        }
    }

    private byte[] respond(final ChunkRequest request)
    {
        final Replica replica = store.served().get(request.version());
        return request.respond(replica, index -> suspect(Objects.requireNonNull(replica), index));
    }

    private void suspect(final Replica replica, final int index)
    {
        thread.execute(() -> agent.check(replica, index));
    }

    private long doWork(final long nowNs)
    {
        if (synced.isDone())
        {
            tryServe();
        }
        deferred.removeIf(each -> nowNs - each.deadlineNs >= 0 && each.future.completeExceptionally(notSynced()));
        return agent.doWork(nowNs);
    }

    private void onApplied(final String name, final @Nullable Replica replica)
    {
        listeners.forEach(listener -> listener.offer(name, replica));
        wakeReaders();
    }

    private void wakeReaders()
    {
        final CompletableFuture<Void> previous = changed;
        changed = newFuture();
        previous.complete(null);
    }

    @Override
    public String name()
    {
        return store.name();
    }

    Path directory()
    {
        return store.directory().path();
    }

    @Override
    public CompletableFuture<Void> ready()
    {
        return ready.copy();
    }

    @Override
    public CompletableFuture<Receipt> put(final String name, final Path source)
    {
        Objects.requireNonNull(source, "source");
        return publish(name, () -> store.directory().upload(source));
    }

    @Override
    public CompletableFuture<Receipt> put(final String name, final InputStream source)
    {
        Objects.requireNonNull(source, "source");
        return publish(name, () -> store.directory().upload(source));
    }

    @Override
    public CompletableFuture<Receipt> remove(final String name)
    {
        return publish(name, null);
    }

    @FunctionalInterface
    private interface Uploader
    {
        Upload upload() throws IOException;
    }

    private CompletableFuture<Receipt> publish(final String name, final @Nullable Uploader uploader)
    {
        Manifest.requireValidName(name);
        if (node.state() == Hearsay.State.CREATED)
        {
            throw new IllegalStateException("Cannot change a file store before its node has started. Call start().");
        }
        CompletableFuture<Receipt> future;
        try
        {
            requireOpen();
            final Upload upload = uploader == null ? null : upload(name, uploader);
            final CompletableFuture<Receipt> receipt = newFuture();
            if (upload != null)
            {
                receipt.whenComplete((_, _) -> upload.file().toFile().delete());
            }
            final long deadlineNs = host.nanoTime() + SYNC_TIMEOUT_NS;
            thread.execute(() -> runWhenSynced(new Deferred(deadlineNs, receipt, () -> commit(name, upload, receipt))));
            future = receipt;
        }
        catch (final HearsayException ex)
        {
            future = CompletableFuture.failedFuture(ex);
        }
        catch (final IOException ex)
        {
            future = CompletableFuture.failedFuture(agent.putFailure(name, ex));
        }
        return forApplication(future);
    }

    /** Copies a source, unless it is already known that the put must fail. */
    private Upload upload(final String name, final Uploader uploader) throws IOException
    {
        DirectCall.forbid("put a file");
        agent.requireSpaceFor(name);
        if (!announcer.mayWrite())
        {
            throw notAuthorized();
        }
        return uploader.upload();
    }

    private void runWhenSynced(final Deferred operation)
    {
        if (synced.isDone())
        {
            operation.action.run();
        }
        else
        {
            deferred.add(operation);
        }
    }

    private void commit(final String name, final @Nullable Upload upload, final CompletableFuture<Receipt> future)
    {
        tryServe();
        if (!announcer.mayWrite() || upload != null && !isServing)
        {
            future.completeExceptionally(notAuthorized());
            return;
        }
        agent.publish(name, upload, future);
    }

    @Override
    public Optional<StoredFile> get(final String name, final Duration timeout)
    {
        final Optional<Replica> replica = retain(name, timeout);
        replica.ifPresent(Replica::release);
        return replica.map(StoredFile.class::cast);
    }

    @Override
    public Optional<OpenFile> open(final String name, final Duration timeout)
    {
        return retain(name, timeout).map(replica -> new VerifiedFile(replica, index -> suspect(replica, index)));
    }

    private Optional<Replica> retain(final String name, final Duration timeout)
    {
        Manifest.requireValidName(name);
        Objects.requireNonNull(timeout, "timeout");
        final long timeoutNs = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        final long startNs = host.nanoTime();
        while (true)
        {
            requireOpen();
            final CompletableFuture<Void> change = changed;
            final boolean isSynced = synced.isDone();
            final ReplicatedFile file = agent.file(name);
            final Replica replica = file == null ? null : file.current();
            if (file != null && replica != null)
            {
                if (!replica.tryRetain())
                {
                    continue; // A higher version has just replaced it.
                }
                if (!Files.notExists(replica.path()))
                {
                    return Optional.of(replica);
                }
                replica.release();
                thread.execute(() ->
                {
                    agent.checkDeletions(file);
                    wakeReaders();
                });
            }
            if (isSynced && !exists(name, file))
            {
                return Optional.empty();
            }
            if (!await(change, timeoutNs - (host.nanoTime() - startNs)))
            {
                throw !isSynced ? notSynced() : new NotSyncedException("The " + store.describe(name) + " has not " +
                    "arrived on this node within " + timeout.toMillis() + " ms. Check the store's transfers.");
            }
        }
    }

    /** Reads the table too, because the agent may trail it, and because it throws if the node is missing entries. */
    private boolean exists(final String name, final @Nullable ReplicatedFile file)
    {
        final Catalog latest = new Catalog();
        latest.apply(Catalog.manifestKey(name), table.get(Catalog.manifestKey(name)), 0, 0);
        Manifest highest = latest.manifest(name);
        if (file != null && file.highest().isAfter(highest))
        {
            highest = file.highest();
        }
        return highest != null && !highest.isRemoval();
    }

    @Override
    public List<FileInfo> list()
    {
        requireSynced();
        return agent.files().stream().map(ReplicatedFile::highest).filter(manifest -> !manifest.isRemoval())
            .map(FileInfo.class::cast).toList();
    }

    @Override
    public List<FileTransfer> transfers()
    {
        requireSynced();
        DirectCall.forbid("list the transfers of files");
        final Member self = node.self();
        final CompletableFuture<List<FileTransfer>> result = newFuture();
        thread.execute(() -> result.complete(agent.transfers(self)));
        if (!await(result, SYNC_TIMEOUT_NS))
        {
            throw new NotSyncedException("The file store \"" + name() + "\" does not respond. Check its disk.");
        }
        return result.join();
    }

    private void requireSynced()
    {
        requireOpen();
        if (!await(synced, SYNC_TIMEOUT_NS))
        {
            throw notSynced();
        }
    }

    /** Returns false on timeout or interrupt. */
    private boolean await(final CompletableFuture<?> future, final long timeoutNs)
    {
        try
        {
            future.get(timeoutNs, TimeUnit.NANOSECONDS);
            return true;
        }
        catch (final InterruptedException _)
        {
            Thread.currentThread().interrupt();
            return false;
        }
        catch (final TimeoutException _)
        {
            return false;
        }
        catch (final ExecutionException _)
        {
            throw closed();
        }
    }

    @Override
    public Subscription watch(final Consumer<? super StoredFile> onVersion, final Consumer<? super String> onRemoved)
    {
        Objects.requireNonNull(onVersion, "listener");
        Objects.requireNonNull(onRemoved, "onRemoved");
        requireOpen();
        final FileListener listener = new FileListener(
            callbacks.registrations.create("a listener of the file store \"" + name() + "\"", null),
            onVersion, onRemoved);
        listener.registration().onClose(() ->
        {
            listener.release();
            thread.execute(() -> listeners.remove(listener));
        });
        thread.execute(() ->
        {
            listeners.add(listener);
            agent.files().stream().map(ReplicatedFile::current).filter(Objects::nonNull)
                .forEach(replica -> listener.offer(replica.name(), replica));
        });
        return listener.registration();
    }

    private <T> CompletableFuture<T> newFuture()
    {
        final CompletableFuture<T> future = host.newFuture();
        futures.add(future);
        future.whenComplete((_, _) -> futures.remove(future));
        if (thread.isStopping())
        {
            future.completeExceptionally(closed());
        }
        return future;
    }

    /** Returns a future whose stages cannot block the agent. A failure is reported, because callers often ignore it. */
    private <T> CompletableFuture<T> forApplication(final CompletableFuture<T> source)
    {
        final CompletableFuture<T> future = host.newFuture();
        final boolean wasDone = source.isDone();
        source.whenComplete((result, failure) ->
        {
            if (failure != null && !(failure instanceof NodeClosedException))
            {
                callbacks.errors.onError(failure);
            }
            final Runnable completion =
                failure == null ? () -> future.complete(result) : () -> future.completeExceptionally(failure);
            if (wasDone)
            {
                completion.run();
            }
            else
            {
                callbacks.completions.execute(completion);
            }
        });
        return future;
    }

    boolean isClosed()
    {
        return thread.isStopping();
    }

    @Override
    public void close()
    {
        final CompletableFuture<Void> termination = thread.stop();
        if (!DirectCall.isActive())
        {
            await(termination, CLOSE_TIMEOUT_NS);
        }
    }

    /** Works like {@link #close()}, but leaves the ephemeral entries to the node. */
    void closeWithNode()
    {
        isNodeClosing = true;
        close();
    }

    private void onStop()
    {
        try
        {
            subscriptions.forEach(Subscription::close);
            listeners.forEach(listener -> listener.registration().close());
            agent.clearConditions();
            if (synced.isDone() && !isNodeClosing)
            {
                announcer.withdraw();
            }
        }
        finally
        {
            store.directory().close();
            List.copyOf(futures).forEach(future -> future.completeExceptionally(closed()));
        }
    }

    private void requireOpen()
    {
        if (isClosed())
        {
            throw closed();
        }
    }

    private NodeClosedException closed()
    {
        return new NodeClosedException("The file store \"" + name() + "\" or its node is closed.");
    }

    private NotSyncedException notSynced()
    {
        return new NotSyncedException("The file store \"" + name() + "\" does not know the cluster's files, because " +
            "this node has not finished its initial sync. Check that it has started, and check its health.");
    }

    private NotAuthorizedException notAuthorized()
    {
        return new NotAuthorizedException("Cannot change the file store \"" + name() + "\". Give this node's " +
            "identity the rules \"write-tables\" and \"serve " + Catalog.PREFIX + name() + ".*\".");
    }

    @Override
    public String toString()
    {
        return "file store " + name();
    }
}
