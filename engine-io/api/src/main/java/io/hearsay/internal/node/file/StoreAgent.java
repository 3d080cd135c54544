package io.hearsay.internal.node.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.hearsay.Change;
import io.hearsay.FileInfo;
import io.hearsay.FileStore;
import io.hearsay.FileTransfer;
import io.hearsay.Member;
import io.hearsay.NotConfirmedException;
import io.hearsay.Receipt;
import io.hearsay.TableFullException;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.file.Catalog.Holder;
import io.hearsay.internal.node.file.PendingReceipt.Outcome;
import io.hearsay.internal.node.file.StoreDirectory.Upload;
import io.hearsay.internal.shm.FileFailure;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a store's files in step with its catalog, and the catalog in step with the files. The table resolves writes by
 * their time, so a holder that finds a lower manifest there than it knows writes the higher manifest again. That also
 * restores the table after a stop of all nodes. Only the agent's thread may call a method that is not thread-safe.
 */
@NullMarked
final class StoreAgent
{
    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    /** Each removal needs a disk sync, and a new holder receives all removals at once. */
    private static final int REMOVALS_PER_CYCLE = 32;
    /** Short files get the capacity first, so that they do not wait for a long transfer. So do recent removals. */
    private static final Comparator<Manifest> STEP_ORDER =
        Comparator.comparingLong(Manifest::length).thenComparingLong(each -> each.isRemoval() ? -each.timeMs() : 0);

    private final Host host;
    private final StoreContext store;
    private final Catalog catalog;
    private final Announcer announcer;
    private final Executor agent;
    private final BiConsumer<String, @Nullable Replica> listener;
    private final Map<String, ReplicatedFile> files = new ConcurrentSkipListMap<>();
    /** The files that have not been removed, by name. Puts and listings use this index to skip the removals. */
    private final Map<String, ReplicatedFile> existing = new ConcurrentSkipListMap<>();
    /** The other files by the version of their removal, so the oldest removal is the first on every holder. */
    private final Map<String, ReplicatedFile> removed = new TreeMap<>();
    /** The files that need a step in the next cycle. */
    private final Set<ReplicatedFile> active = new LinkedHashSet<>();
    /** The removals that earlier cycles have left for later. */
    private final SequencedSet<ReplicatedFile> postponed = new LinkedHashSet<>();
    private final List<PendingReceipt> receipts = new ArrayList<>();
    private final CompletableFuture<Void> ready;
    private @Nullable CompletableFuture<Receipt> holderWrite;
    private long sweepNs;
    private boolean isSynced;
    private boolean hasCatalogChanged;
    private boolean hasProgressed;

    private record Transfer(FileInfo file, Member member, long receivedLength, Optional<String> problem)
        implements FileTransfer
    {
    }

    /** Reads the directory. The listener receives each complete version, and null for a removal. */
    StoreAgent(
        final Host host,
        final StoreContext store,
        final Announcer announcer,
        final Executor agent,
        final BiConsumer<String, @Nullable Replica> listener) throws IOException
    {
        this.host = host;
        this.store = store;
        this.announcer = announcer;
        this.agent = agent;
        this.listener = listener;
        catalog = store.catalog();
        ready = host.newFuture();
        sweepNs = host.nanoTime();
        store.directory().load(file -> store.conditions().onError(new Warning(Warning.Code.FILE_DAMAGED,
            "The manifest " + file + " is damaged, and is ignored. If no member has its version, put the file again, " +
            "and delete this manifest.").about(file.toString())))
            .forEach(entry -> activate(entry.manifest()).add(entry.manifest(), entry.hashes()));
    }

    /** Returns a future that completes on any thread once the other members know of this holder. Thread-safe. */
    CompletableFuture<Void> ready()
    {
        return ready;
    }

    /** Returns a live view of the existing files in the order of their names. Thread-safe. */
    Collection<ReplicatedFile> files()
    {
        return existing.values();
    }

    void clearConditions()
    {
        files.values().forEach(ReplicatedFile::clearConditions);
    }

    /** Returns the file or removal with a name, or null. Thread-safe. */
    @Nullable ReplicatedFile file(final String name)
    {
        return files.get(name);
    }

    private ReplicatedFile activate(final Manifest manifest)
    {
        final ReplicatedFile file =
            files.computeIfAbsent(manifest.name(), _ -> new ReplicatedFile(store, manifest, listener));
        removed.remove(file.highest().version());
        file.onManifest(manifest);
        if (file.highest().isRemoval())
        {
            existing.remove(file.name());
            removed.put(file.highest().version(), file);
        }
        else
        {
            existing.put(file.name(), file);
        }
        active.add(file);
        return file;
    }

    void onSynced()
    {
        isSynced = true;
        active.addAll(files.values());
        onPeersChanged();
        sweep(host.nanoTime());
    }

    void onChange(final Change<byte[]> change)
    {
        final String name = Catalog.fileOf(change.key());
        if (name != null && change.key().equals(Catalog.holdingKey(store.holderId(), name)))
        {
            return; // The catalog already has a more recent holding.
        }
        catalog.apply(change.key(), change.newValue(), change.nodeId(), host.nanoTime());
        hasCatalogChanged = true;
        if (name == null)
        {
            onPeersChanged();
            return;
        }
        final Manifest listed = catalog.manifest(name);
        final ReplicatedFile known = files.get(name);
        if (listed != null)
        {
            final Manifest highest = activate(listed).highest();
            if (isSynced && change.key().equals(Catalog.manifestKey(name)))
            {
                restore(highest);
            }
        }
        else if (known != null)
        {
            activate(known.highest());
            // An eviction may have overwritten a put. A missing removal waits for the sweep, which may evict it too.
            if (isSynced && !known.highest().isRemoval() && change.key().equals(Catalog.manifestKey(name)))
            {
                restore(known.highest());
            }
        }
    }

    /** Is called when a member or a holder has come or gone. A file that is not active needs no peers. */
    void onPeersChanged()
    {
        active.forEach(ReplicatedFile::onPeersChanged);
    }

    /** Checks a chunk that a reader could not use. */
    void check(final Replica replica, final int index)
    {
        final ReplicatedFile file = files.get(replica.name());
        if (file != null)
        {
            file.check(replica, index);
            active.add(file);
        }
    }

    /** Restores the versions of a file that have been deleted from the directory. */
    void checkDeletions(final ReplicatedFile file)
    {
        if (file.checkDeletions())
        {
            active.add(file);
        }
    }

    /** Advances the active files, and returns the time until the next cycle. */
    long doWork(final long nowNs)
    {
        if (nowNs - sweepNs >= 0)
        {
            checkDirectory();
            sweep(nowNs);
        }
        long idleNs = sweepNs - nowNs;
        for (int i = 0; i < REMOVALS_PER_CYCLE && !postponed.isEmpty(); i++)
        {
            active.add(postponed.removeFirst());
        }
        int removalCount = 0;
        for (final ReplicatedFile file :
            active.stream().sorted(Comparator.comparing(ReplicatedFile::highest, STEP_ORDER)).toList())
        {
            if (file.needsRemovalWrite(nowNs) && ++removalCount > REMOVALS_PER_CYCLE)
            {
                active.remove(file);
                postponed.add(file);
                continue;
            }
            final long fileIdleNs = file.doWork(nowNs, isSynced, idleNs > 0);
            idleNs = Math.min(idleNs, fileIdleNs);
            final Holding holding = file.holding();
            if (catalog.put(store.holderId(), file.name(), holding))
            {
                hasCatalogChanged = true;
                hasProgressed = true;
            }
            if (isSynced)
            {
                announcer.announce(file.name(), holding, nowNs);
            }
            if (fileIdleNs == Long.MAX_VALUE)
            {
                active.remove(file);
            }
        }
        hasProgressed |= idleNs == 0;
        if (hasCatalogChanged || removalCount > 0)
        {
            hasCatalogChanged = false;
            receipts.removeIf(receipt -> trySettle(receipt, nowNs));
        }
        return postponed.isEmpty() ? idleNs : 0;
    }

    private void checkDirectory()
    {
        files.values().forEach(this::checkDeletions);
        try
        {
            store.directory().reacquireIfDeleted();
        }
        catch (final IOException _)
        {
            // Each file that needs the directory tries again, and reports the failure.
        }
    }

    /** Evicts removals, repeats failed writes, and reports progress to the holders that wait for a receipt. */
    private void sweep(final long nowNs)
    {
        sweepNs = nowNs + SWEEP_INTERVAL_NS;
        hasCatalogChanged = true;
        if (isSynced)
        {
            final int excessCount = Math.max(0, removed.size() - FileStore.MAX_REMOVALS);
            removed.values().stream().limit(excessCount).filter(this::isSettled).toList().forEach(this::evict);
            existing.values().forEach(file -> restore(file.highest()));
            removed.values().forEach(file -> restore(file.highest()));
        }
        if (isSynced && announcer.mayWrite())
        {
            if (hasProgressed || holderWrite == null || holderWrite.isCompletedExceptionally())
            {
                if (holderWrite == null)
                {
                    active.addAll(files.values()); // The rules may not have permitted the holdings so far.
                }
                holderWrite = announcer.announceHolder();
                holderWrite.thenRun(() -> ready.complete(null));
                hasProgressed = false;
            }
            announcer.repeatFailedWrites(nowNs);
        }
        else if (isSynced)
        {
            holderWrite = null;
            ready.complete(null);
        }
    }

    private void restore(final Manifest highest)
    {
        if (highest.isAfter(catalog.manifest(highest.name())) && announcer.mayWrite())
        {
            announcer.announce(highest);
        }
    }

    /** Returns true if all live holders have applied a removal. Even a new removal is old if its clock is behind. */
    private boolean isSettled(final ReplicatedFile file)
    {
        return !active.contains(file) && !postponed.contains(file) &&
            catalog.holders().stream().allMatch(each -> catalog.holding(each, file.name()).hasApplied(file.highest()));
    }

    /** Evicts by count and never by age, because nothing else distinguishes an outdated file from an only copy. */
    private void evict(final ReplicatedFile file)
    {
        file.discardAll();
        files.remove(file.name());
        removed.remove(file.highest().version());
        if (catalog.manifest(file.name()) != null && announcer.mayWrite())
        {
            announcer.evict(file.highest());
        }
    }

    /** Throws an exception if a put would exceed the number of files. Thread-safe. */
    void requireSpaceFor(final String name)
    {
        if (existing.size() >= FileStore.MAX_FILES && !existing.containsKey(name))
        {
            throw new TableFullException("Cannot put the " + store.describe(name) + ", because a store has at most " +
                FileStore.MAX_FILES + " files. Remove files, combine them into an archive, or use another store.");
        }
    }

    /** Publishes an upload as the highest version of a file, or a removal if the upload is null. */
    void publish(final String name, final @Nullable Upload upload, final CompletableFuture<Receipt> future)
    {
        final ReplicatedFile known = files.get(name);
        final long timeMs = Math.max(host.time(), known == null ? 0 : known.highest().timeMs() + 1);
        final Manifest manifest = upload == null ?
            Manifest.removal(name, timeMs) : Manifest.of(name, timeMs, upload.length(), upload.hashes());
        final CompletableFuture<Receipt> write;
        try
        {
            if (upload != null)
            {
                requireSpaceFor(name);
                requireKeeper(name);
                store.directory().commit(upload, manifest);
            }
            write = announcer.announce(manifest);
            if (write.isCompletedExceptionally() && write.exceptionNow() instanceof RuntimeException rejection &&
                !(rejection instanceof NotConfirmedException))
            {
                throw rejection;
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            store.directory().deleteManifest(manifest);
            store.directory().delete(store.directory().dataPath(manifest));
            future.completeExceptionally(ex instanceof IOException cause ? putFailure(name, cause) : ex);
            return;
        }

        final ReplicatedFile file = activate(manifest);
        if (upload != null)
        {
            final Replica replica = file.add(manifest, upload.hashes());
            replica.markComplete();
            file.install(replica);
        }
        final PendingReceipt receipt = new PendingReceipt(manifest, host.nanoTime(), future);
        whenConfirmed(write, receipt, () -> await(receipt));
    }

    private void requireKeeper(final String name)
    {
        if (announcer.isGuest() && catalog.holders().stream().allMatch(Holder::isGuest))
        {
            throw new IllegalStateException("Cannot put the " + store.describe(name) + ", because no member has the " +
                "store open to keep it. Check the store's name, or start an application that opens the store.");
        }
    }

    /** Describes a put that has published nothing. Thread-safe. */
    UncheckedIOException putFailure(final String name, final IOException cause)
    {
        return new UncheckedIOException(
            "Cannot put the " + store.describe(name) + ": " + FileFailure.describe(cause), cause);
    }

    private void await(final PendingReceipt receipt)
    {
        receipts.add(receipt);
        hasCatalogChanged = true;
    }

    private void whenConfirmed(
        final CompletableFuture<Receipt> write, final PendingReceipt receipt, final Runnable next)
    {
        write.whenComplete((_, failure) -> agent.execute(() ->
        {
            if (failure == null)
            {
                next.run();
                return;
            }
            receipt.future().completeExceptionally(receipt.notConfirmed(store, String.valueOf(failure.getMessage())));
        }));
    }

    private boolean trySettle(final PendingReceipt receipt, final long nowNs)
    {
        final Outcome outcome = outcomeOf(receipt, nowNs);
        if (outcome != null && outcome.failure() != null)
        {
            receipt.future().completeExceptionally(outcome.failure());
        }
        else if (outcome != null)
        {
            // The missing holders may have disappeared because this node is now in a minority, where a write fails.
            whenConfirmed(announcer.announceHolder(), receipt, () ->
            {
                final Outcome confirmed = outcomeOf(receipt, host.nanoTime());
                if (confirmed == null || confirmed.failure() != null)
                {
                    await(receipt);
                    return;
                }
                receipt.future().complete(confirmed);
            });
        }
        return outcome != null;
    }

    private @Nullable Outcome outcomeOf(final PendingReceipt receipt, final long nowNs)
    {
        final ReplicatedFile file = files.get(receipt.manifest().name());
        if (file != null && file.needsRemovalWrite(nowNs))
        {
            return null; // No holding shows that this removal is not on disk yet.
        }
        return receipt.outcome(store, file == null ? receipt.manifest() : file.highest(), nowNs);
    }

    /** Lists the holders that are missing a version. The local holder is listed even if it may not announce itself. */
    List<FileTransfer> transfers(final Member self)
    {
        final List<Holder> holders = new ArrayList<>(catalog.holders());
        holders.removeIf(holder -> holder.isGuest() || holder.id() == store.holderId());
        final List<FileTransfer> transfers = new ArrayList<>();
        for (final ReplicatedFile file : existing.values())
        {
            if (store.isWanted().test(file.name()))
            {
                addTransfer(transfers, file.highest(), self, file.holding());
            }
            holders.forEach(holder -> addTransfer(
                transfers, file.highest(), store.members().get(holder.nodeId()), catalog.holding(holder, file.name())));
        }
        return List.copyOf(transfers);
    }

    private static void addTransfer(
        final List<FileTransfer> transfers, final Manifest file, final @Nullable Member member, final Holding holding)
    {
        if (member != null && !holding.hasApplied(file))
        {
            final Optional<String> problem = Optional.of(holding.problemWith(file)).filter(text -> !text.isEmpty());
            transfers.add(new Transfer(file, member, holding.receivedLengthOf(file), problem));
        }
    }
}
