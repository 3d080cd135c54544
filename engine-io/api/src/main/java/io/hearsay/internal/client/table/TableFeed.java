package io.hearsay.internal.client.table;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.internal.core.table.ChangeFeed;
import io.hearsay.internal.core.table.KeyQuery;
import io.hearsay.internal.core.table.TableWatcher;
import io.hearsay.internal.core.table.WatchEvent;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.NullMarked;

/**
 * Shares one {@link ChangeFeed} between all table watchers of a client, and points it at the replica that the client
 * reads. Whichever watcher polls first reads the log for the others. Thread-safe. Every call does bounded work, and no
 * application code runs while the lock is held.
 */
@NullMarked
public final class TableFeed
{
    private static final int INDEX_HEAP_FRACTION = 16;
    private static final int KEYS_PER_STEP = 512;

    @GuardedBy("this")
    private final ReplicaAccess access;
    @GuardedBy("this")
    private final ChangeFeed feed;
    @GuardedBy("this")
    private final Map<Reference<?>, TableWatcher> watcherByOwner = new HashMap<>();
    private final ReferenceQueue<Object> unreachableOwners = new ReferenceQueue<>();

    /** A monitor is unfair, so the steps of a long query take turns with the node's conductor through this lock. */
    private final ReentrantLock turn = new ReentrantLock(true);

    TableFeed(final ReplicaAccess access, final NanoClock clock)
    {
        this.access = access;
        feed = new ChangeFeed(
            clock, ThreadLocalRandom.current().nextLong(), Runtime.getRuntime().maxMemory() / INDEX_HEAP_FRACTION);
    }

    /** Removes a watcher once its owner, which has no method to close it, has become unreachable. */
    synchronized void unwatchAfter(final Object owner, final TableWatcher watcher)
    {
        watcherByOwner.put(new WeakReference<>(owner, unreachableOwners), watcher);
    }

    /** See {@link ChangeFeed#watchPrefix}. */
    public synchronized void watchPrefix(
        final TableWatcher watcher, final DirectBuffer buffer, final int offset, final int length)
    {
        feed.watchPrefix(watcher, buffer, offset, length);
    }

    /** See {@link ChangeFeed#watchKeys}. */
    public synchronized void watchKeys(final TableWatcher watcher, final List<byte[]> keys)
    {
        feed.watchKeys(watcher, keys);
    }

    public synchronized void unwatch(final TableWatcher watcher)
    {
        feed.unwatch(watcher);
    }

    public synchronized void unwatchAll()
    {
        feed.unwatchAll();
    }

    /** Works like {@link ChangeFeed#read}, and returns false if the client is closed. */
    public synchronized boolean read(final int limit)
    {
        for (Reference<?> owner = unreachableOwners.poll(); owner != null; owner = unreachableOwners.poll())
        {
            final TableWatcher watcher = watcherByOwner.remove(owner);
            if (watcher != null)
            {
                feed.unwatch(watcher);
            }
        }
        if (!access.enterForRead())
        {
            return false;
        }

        try
        {
            feed.attach(access.source(), access.generation());
            return feed.read(limit);
        }
        finally
        {
            access.exit();
        }
    }

    /**
     * Runs a query to its end, and releases the lock between its steps.
     *
     * @param generation identifies the engine whose replica the caller is reading.
     * @return false if the sorted keys of that replica are unavailable.
     */
    boolean run(final KeyQuery query, final int generation)
    {
        try
        {
            KeyQuery.Status status = advance(query, generation);
            while (status == KeyQuery.Status.RUNNING)
            {
                turn.lock();
                try
                {
                    status = advance(query, generation);
                }
                finally
                {
                    turn.unlock();
                }
            }
            return status == KeyQuery.Status.FINISHED;
        }
        finally
        {
            query.reset();
        }
    }

    private synchronized KeyQuery.Status advance(final KeyQuery query, final int generation)
    {
        if (!access.enterForRead())
        {
            return KeyQuery.Status.UNAVAILABLE;
        }

        try
        {
            feed.attach(access.source(), access.generation());
            return access.generation() == generation ? feed.advance(query, KEYS_PER_STEP) : KeyQuery.Status.UNAVAILABLE;
        }
        finally
        {
            access.exit();
        }
    }

    /** Runs several calls of this feed, which then wait for the steps of long queries only once. */
    public int inOneTurn(final IntSupplier calls)
    {
        turn.lock();
        try
        {
            return calls.getAsInt();
        }
        finally
        {
            turn.unlock();
        }
    }

    /** Works like {@link ChangeFeed#isSearching}, and returns false if the client is closed. */
    public synchronized boolean isSearching()
    {
        if (!feed.isSearching() || !access.enterForRead())
        {
            return false;
        }

        access.exit();
        return true;
    }

    /** Works like {@link ChangeFeed#next}, and finds no event if the client is closed. */
    public synchronized WatchEvent.Type next(final TableWatcher watcher, final WatchEvent event)
    {
        if (!access.enterForRead())
        {
            return WatchEvent.Type.NONE;
        }

        try
        {
            feed.attach(access.source(), access.generation());
            return feed.next(watcher, event);
        }
        finally
        {
            access.exit();
        }
    }
}
