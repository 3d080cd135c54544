package io.hearsay.internal.node.file;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.hearsay.Member;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.node.file.Catalog.Holder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Moves one name toward its highest version. It first scans the replicas that an earlier process has left, then copies
 * the chunks that another replica has too, and downloads the rest. The same steps therefore resume a transfer, repair a
 * damaged file and fetch a new version. Only the agent's thread may change this object.
 */
@NullMarked
final class ReplicatedFile
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int CHUNKS_PER_STEP = 16;

    private final StoreContext store;
    private final BiConsumer<String, @Nullable Replica> listener;
    /** The versions and removals that have a manifest file. */
    private final NavigableMap<String, Replica> replicas = new TreeMap<>();
    private volatile Manifest highest;
    private volatile @Nullable Replica current;
    /** The highest version or removal that has been applied. The file never returns to a lower version. */
    private @Nullable Manifest floor;
    private @Nullable Download download;
    /** The number of chunks of the download that have been looked up in the other replicas. */
    private int reusedCount;
    private String diskProblem = "";
    /** The highest version at the time of the last disk failure. Only a higher version is tried without a delay. */
    private @Nullable Manifest failed;
    private long retryNs;
    private boolean hasNewPeers;
    /** Is true if the next step must first restore whatever has been deleted from the directory. */
    private boolean needsRestore = true;

    /** Creates a file whose listener receives each complete version, and null for a removal. */
    ReplicatedFile(final StoreContext store, final Manifest first, final BiConsumer<String, @Nullable Replica> listener)
    {
        this.store = store;
        this.listener = listener;
        highest = first;
    }

    String name()
    {
        return highest.name();
    }

    /** Returns the highest known version or removal. Thread-safe. */
    Manifest highest()
    {
        return highest;
    }

    /** Returns the highest complete version, or null. Thread-safe. */
    @Nullable Replica current()
    {
        return current;
    }

    /** Returns true if the next step only records the removal of a file of which this holder has no version. */
    boolean needsRemovalWrite(final long nowNs)
    {
        return highest.isRemoval() && replicas.isEmpty() && store.isWanted().test(name()) && !isDelayed(nowNs);
    }

    private boolean isDelayed(final long nowNs)
    {
        return highest.equals(failed) && nowNs - retryNs < 0;
    }

    void onManifest(final Manifest manifest)
    {
        if (manifest.isAfter(highest))
        {
            highest = manifest;
            needsRestore = true;
        }
        hasNewPeers = true;
    }

    void onPeersChanged()
    {
        hasNewPeers = true;
    }

    /** Adds a version whose manifest file exists. */
    Replica add(final Manifest manifest, final byte[] hashes)
    {
        final Replica replica = new Replica(store.directory(), manifest, hashes);
        replicas.put(manifest.version(), replica);
        store.served().put(manifest.version(), replica);
        onManifest(manifest);
        return replica;
    }

    /** Checks a chunk that a reader could not use. If it is damaged, its version is hidden until it is repaired. */
    void check(final Replica replica, final int index)
    {
        try
        {
            if (replicas.containsValue(replica) && replica.has(index) &&
                !replica.tryReadVerified(index, store.buffer()))
            {
                hide(replica, "is damaged in " + replica.path() + ", and is fetched again. Check the disk.");
            }
        }
        catch (final IOException _)
        {
            // The file cannot be opened right now, which does not show that it is damaged.
        }
    }

    /** Hides the versions whose data files have been deleted. Returns true if the next step has files to restore. */
    boolean checkDeletions()
    {
        for (final Replica replica : replicas.values())
        {
            if ((replica == current || replica.hasChunks()) && Files.notExists(replica.path()))
            {
                hide(replica, "was deleted from " + store.directory().path() + ", and is fetched again. " +
                    "Exclude that directory from automatic cleanup.");
                needsRestore = true;
            }
            needsRestore |= isManifestDeleted(replica);
        }
        return needsRestore;
    }

    private boolean isManifestDeleted(final Replica replica)
    {
        return Files.notExists(store.directory().manifestPath(replica.manifest()));
    }

    private void hide(final Replica replica, final String problem)
    {
        store.conditions().onError(
            new Warning(Warning.Code.FILE_DAMAGED, "The " + store.describe(name()) + " " + problem).about(name()));
        replica.markUnknown();
        hasNewPeers = true;
        if (replica == current)
        {
            current = null;
        }
    }

    private void restoreIfNeeded() throws IOException
    {
        if (!needsRestore)
        {
            return;
        }
        checkDeletions();
        store.directory().reacquireIfDeleted();
        for (final Replica replica : replicas.values())
        {
            if (isManifestDeleted(replica))
            {
                store.directory().writeManifest(replica.manifest(), replica.hashes());
                store.directory().sync();
            }
        }
        needsRestore = false;
    }

    /**
     * Does the next step.
     *
     * @param isSynced true if the catalog is complete, and the node can send requests.
     * @param mayScan  false if another file has already read or copied chunks in this cycle.
     * @return the time until the next step, which is 0 if chunks have been read or copied and more remain, and
     *     {@link Long#MAX_VALUE} if only an event can give the file more work.
     */
    long doWork(final long nowNs, final boolean isSynced, final boolean mayScan)
    {
        if (isDelayed(nowNs))
        {
            return retryNs - nowNs;
        }
        if (!highest.equals(failed))
        {
            diskProblem = "";
        }
        long idleNs = RETRY_NS;
        try
        {
            idleNs = highest.isRemoval() ? applyRemoval() : advance(nowNs, isSynced, mayScan);
        }
        catch (final IOException ex)
        {
            diskProblem = "Writing to " + store.directory().path() + " has failed: " + ex + ".";
            needsRestore = true;
            failed = highest;
            retryNs = nowNs + RETRY_NS;
            download = null;
            hasNewPeers = true;
        }
        if (idleNs == Long.MAX_VALUE)
        {
            diskProblem = "";
        }
        store.setCondition(Warning.Code.FILE_DISK_FAILED, name(), diskProblem);
        store.setCondition(Warning.Code.FILE_UNAVAILABLE, name(), download == null ? "" : download.problem());
        return idleNs;
    }

    private long applyRemoval() throws IOException
    {
        download = null;
        if (highest.isAfter(floor))
        {
            floor = highest;
            current = null;
            listener.accept(name(), null);
            discardBelow(highest); // This comes first, because it may free the space that the removal needs.
        }
        restoreIfNeeded();
        if (!replicas.containsKey(highest.version()) && store.isWanted().test(name()))
        {
            store.directory().writeManifest(highest, new byte[0]);
            store.directory().sync();
            add(highest, new byte[0]);
        }
        return Long.MAX_VALUE;
    }

    private long advance(final long nowNs, final boolean isSynced, final boolean mayScan) throws IOException
    {
        restoreIfNeeded();
        if (hasNewPeers)
        {
            hasNewPeers = false;
            selectDownload(nowNs, isSynced);
        }
        for (final Replica replica : replicas.descendingMap().values())
        {
            if (replica == current || floor != null && floor.isAfter(replica.manifest()))
            {
                break;
            }
            if (replica.manifest().isRemoval())
            {
                floor = replica.manifest();
                break;
            }
            for (int i = 0; mayScan && i < CHUNKS_PER_STEP && replica.needsScan(); i++)
            {
                replica.scanNext(store.buffer());
            }
            if (replica.needsScan())
            {
                return 0;
            }
            if (replica.isComplete())
            {
                return sync(replica, mayScan);
            }
        }
        return download == null ? Long.MAX_VALUE : fetch(download, nowNs, mayScan);
    }

    private long sync(final Replica replica, final boolean mayScan) throws IOException
    {
        if (mayScan)
        {
            replica.sync();
            store.directory().sync();
            install(replica);
        }
        return 0;
    }

    /** Makes a complete and durable version the current version. */
    void install(final Replica replica)
    {
        floor = replica.manifest();
        current = replica;
        diskProblem = "";
        onManifest(floor);
        if (download != null && !download.manifest().isAfter(floor))
        {
            download = null;
        }
        listener.accept(name(), replica);
        discardBelow(replica.manifest());
    }

    /**
     * Selects the highest version that some holder has completely, so that a new node gets a file even if the publisher
     * of a higher version has died. Failing that, the downloaders may have all chunks of the highest version together.
     */
    private void selectDownload(final long nowNs, final boolean isSynced)
    {
        Manifest target = null;
        for (final Holder holder : store.catalog().holders())
        {
            final Manifest complete = store.catalog().holding(holder, name()).complete();
            if (holder.id() != store.holderId() && complete != null && complete.isAfter(target) && isMissing(complete))
            {
                target = complete;
            }
        }
        if (target == null && isMissing(highest))
        {
            target = highest;
        }
        if (target == null || !isSynced || !store.isWanted().test(name()))
        {
            download = null;
            return;
        }
        if (download == null || !download.manifest().equals(target))
        {
            download = new Download(target, store.client(), store.random(), nowNs);
            reusedCount = 0;
        }
        updatePeers(download, nowNs);
    }

    private boolean isMissing(final Manifest manifest)
    {
        return manifest.isAfter(floor) || current == null && manifest.equals(floor);
    }

    private void updatePeers(final Download active, final long nowNs)
    {
        final List<Download.Peer> peers = new ArrayList<>();
        int rank = 0;
        int count = 1;
        for (final Holder holder : store.catalog().holders())
        {
            final Holding holding = store.catalog().holding(holder, name());
            final Member member = store.members().get(holder.nodeId());
            final boolean isComplete = active.manifest().equals(holding.complete());
            if (holder.id() == store.holderId() || member == null)
            {
                continue;
            }
            if (isComplete || active.manifest().equals(holding.pending()))
            {
                peers.add(new Download.Peer(holder.id(), member, isComplete));
            }
            if (!isComplete && !holder.isGuest())
            {
                rank += holder.id() < store.holderId() ? 1 : 0;
                count++;
            }
        }
        active.onPeers(peers, rank, count, nowNs);
    }

    private long fetch(final Download active, final long nowNs, final boolean mayScan) throws IOException
    {
        final Manifest manifest = active.manifest();
        final Replica replica = replicas.get(manifest.version());
        if (active.receive(replica, nowNs))
        {
            diskProblem = "";
        }
        final byte[] hashes = active.hashes();
        if (replica == null && hashes != null)
        {
            store.directory().writeManifest(manifest, hashes);
            add(manifest, hashes);
            return 0;
        }
        if (replica != null && reusedCount < manifest.chunkCount())
        {
            if (mayScan)
            {
                reuse(replica);
                active.onProgress(nowNs);
            }
            return 0;
        }
        if (replica != null && replica.isComplete())
        {
            return 0;
        }
        active.request(replica, nowNs);
        return active.idleNs(nowNs);
    }

    private void reuse(final Replica replica) throws IOException
    {
        if (reusedCount == 0)
        {
            discardAbandoned(replica, 1);
            store.directory().requireSpace(replica.length() - replica.receivedLength());
        }
        final int chunkCount = replica.manifest().chunkCount();
        for (int copyCount = 0; copyCount < CHUNKS_PER_STEP && reusedCount < chunkCount; reusedCount++)
        {
            for (final Replica other : replicas.values())
            {
                if (!replica.has(reusedCount) && replica.canReuse(other, reusedCount) &&
                    other.tryReadVerified(reusedCount, store.buffer()))
                {
                    replica.write(reusedCount, store.buffer(), 0);
                    copyCount++;
                }
            }
        }
        if (reusedCount == chunkCount)
        {
            discardAbandoned(replica, 0);
        }
    }

    /** Deletes the incomplete versions between the floor and a replica, except for some of the highest. */
    private void discardAbandoned(final Replica replica, final int keptCount)
    {
        replicas.headMap(replica.version(), false).descendingMap().values().stream()
            .filter(each -> each.manifest().isAfter(floor)).skip(keptCount).toList().forEach(this::discard);
    }

    private void discardBelow(final Manifest manifest)
    {
        List.copyOf(replicas.headMap(manifest.version()).values()).forEach(this::discard);
    }

    /** Deletes a removal that has been evicted. */
    void discardAll()
    {
        List.copyOf(replicas.values()).forEach(this::discard);
    }

    private void discard(final Replica replica)
    {
        replicas.remove(replica.version());
        store.served().remove(replica.version());
        store.directory().deleteManifest(replica.manifest());
        replica.release();
    }

    /** Returns the state that the other holders should know. */
    Holding holding()
    {
        final Replica complete = current;
        final Manifest version = complete == null ? null : complete.manifest();
        final String problem = diskProblem.isEmpty() && download != null ? download.problem() : diskProblem;
        if (problem.isEmpty() && (download == null || !download.hasRequested()))
        {
            return new Holding(version, null, 0, "");
        }
        final Manifest pending = download == null ? highest : download.manifest();
        final Replica replica = replicas.get(pending.version());
        return new Holding(version, pending, replica == null ? 0 : replica.receivedLength(), problem);
    }

    void clearConditions()
    {
        store.setCondition(Warning.Code.FILE_DISK_FAILED, name(), "");
        store.setCondition(Warning.Code.FILE_UNAVAILABLE, name(), "");
    }
}
