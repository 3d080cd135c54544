package io.hearsay.internal.node.counter;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.Change;
import io.hearsay.Codec;
import io.hearsay.Counters;
import io.hearsay.HearsayException;
import io.hearsay.NodeClosedException;
import io.hearsay.NotSyncedException;
import io.hearsay.Subscription;
import io.hearsay.Table;
import io.hearsay.TableFullException;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.client.table.ClientTable;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import io.hearsay.internal.node.message.Names;
import io.hearsay.internal.node.table.ReservedTables;
import org.agrona.ErrorHandler;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the current windows of all counters, writes this process's changed pages, and merges the pages of the others.
 * <p>
 * A key is admitted while all known pages need less than the <em>limit</em>, which is an eighth of the store's
 * capacity. Many processes can admit keys at the same moment, so a new page is written only at a rate that lets the
 * others notice, and only while the written pages need less than twice the limit.
 * <p>
 * Thread-safe. The lock is held only briefly, and is not needed to add to a page that is already queued.
 */
@NullMarked
public final class Ledger implements Component
{
    private static final String TABLE_NAME = TableLimits.COUNTERS_TABLE;
    private static final int LIMITS_PER_TABLE_LENGTH = 16;
    private static final long FLUSH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_PAGES_PER_FLUSH = 1_024;

    private final ReservedTables tables;
    private final Host host;
    private final NodeClient client;
    private final Conditions conditions;
    private final ErrorHandler failures;

    @GuardedBy("this")
    private final Map<Window.Id, Window> windows = new HashMap<>();
    @GuardedBy("this")
    private final Queue<Window> windowsByEnd = new PriorityQueue<>(Comparator.comparingLong(each -> each.id.endMs()));
    @GuardedBy("this")
    private final Deque<Page> queued = new ArrayDeque<>();
    /** The bytes of the pages of all processes, including those that this process has yet to write. */
    @GuardedBy("this")
    private long storedLength;
    @GuardedBy("this")
    private long nextWriterId;
    @GuardedBy("this")
    private boolean isClosed;
    @GuardedBy("this")
    private @Nullable Table<byte[]> table;
    @GuardedBy("this")
    private int loadCount;
    @GuardedBy("this")
    private @Nullable ClientTable store;

    /** The latest lack of space, or null once there is space again. */
    private volatile @Nullable String shortage;
    /** Follows the pages from their latest load. Is null before the first, and once the store has missed entries. */
    private volatile @Nullable Subscription watch;
    private volatile boolean hasWindows;
    private volatile boolean hasQueuedPages;
    /** The poller's own handle, because it does not take the lock that guards {@link #store}. */
    private @Nullable ClientTable replica;
    private @Nullable ClientConnection flushedConnection;
    private long flushDueNs;

    /**
     * Creates a ledger, which costs nothing until it is used.
     *
     * @param failures receives the reasons for which pages cannot be written.
     */
    public Ledger(
        final ReservedTables tables,
        final Host host,
        final NodeClient client,
        final Conditions conditions,
        final ErrorHandler failures)
    {
        this.tables = tables;
        this.host = host;
        this.client = client;
        this.conditions = conditions;
        this.failures = failures;
        flushDueNs = host.nanoTime();
    }

    /** Implements {@link io.hearsay.Hearsay#counters}. */
    public Counters open(final String name, final Duration window)
    {
        Names.requireName("The name of counters", name);
        final boolean isWholeMs = window.getNano() % TimeUnit.MILLISECONDS.toNanos(1) == 0;
        if (!Window.isValidLength(TimeUnit.MILLISECONDS.convert(window)) || !isWholeMs)
        {
            throw new IllegalArgumentException(
                "The window of counters must be from a second to a day, in whole milliseconds, but is " + window + ".");
        }

        table();
        return new NodeCounters(name, window.toMillis(), host, this);
    }

    private synchronized Table<byte[]> table()
    {
        if (table == null)
        {
            requireOpen();
            nextWriterId = host.random();
            table = tables.reservedTable(TABLE_NAME, Codec.bytes());
        }
        return table;
    }

    @GuardedBy("this")
    private ClientTable store()
    {
        if (store == null)
        {
            store = client.tables().open(TABLE_NAME);
        }
        return store;
    }

    /** Returns true if the totals include all stored pages, apart from the changes that are being delivered. */
    boolean isLoaded()
    {
        return watch != null;
    }

    /** Merges the stored pages on the calling thread, because a listener would still be busy when the sync ends. */
    @GuardedBy("this")
    private void load(final String name)
    {
        if (!store().awaitCopy(0))
        {
            throw new NotSyncedException("Cannot use counters \"" + name + "\", because this node has not copied " +
                "the other nodes' shares yet. Call awaitInitialSync first, or accept work only in the state RUNNING.");
        }

        try
        {
            table().entries("").forEach(this::merge);
        }
        catch (final NotSyncedException ignore)
        {
            throw new NotSyncedException("Cannot use counters \"" + name + "\", because this node's store is full, " +
                "so the other nodes' shares may be missing. Remove keys from the tables, or restart the node with a " +
                "larger hearsay.tableLength.");
        }

        final int loadId = ++loadCount;
        watch = table().watch(change -> onChange(loadId, change));
    }

    /** A call of a closed subscription may already have begun, and has an older page than the latest load. */
    private synchronized void onChange(final int loadId, final Change<byte[]> change)
    {
        if (loadId == loadCount)
        {
            merge(change.key(), change.newValue());
        }
    }

    /** Makes the next call load the pages again, which fails until the store has caught up. */
    private synchronized void unload()
    {
        Objects.requireNonNull(watch).close();
        watch = null;
    }

    private boolean isStoreMissingEntries()
    {
        if (replica == null)
        {
            replica = client.tables().open(TABLE_NAME);
        }
        return replica.isMissingEntries();
    }

    /** A removal is ignored, because it only shows that the window has ended on the writer's clock. */
    @GuardedBy("this")
    private void merge(final String entryKey, final byte @Nullable [] value)
    {
        final Window.Id id = Window.Id.ofEntry(entryKey);
        final long nowMs = host.time();
        if (value != null && id != null && !isClosed && (id.contains(nowMs) || id.contains(nowMs + id.lengthMs())))
        {
            final Window window = windowOf(id);
            storedLength -= window.storedLength();
            window.merge(entryKey, value);
            storedLength += window.storedLength();
        }
    }

    /** Returns a window, or null if it has no shares. Throws a {@link NotSyncedException} if shares may be missing. */
    synchronized @Nullable Window find(final Window.Id id)
    {
        requireOpen();
        if (!isLoaded())
        {
            load(id.name());
        }
        return windows.get(id);
    }

    /** Returns the tally of a key in the current window, after giving it a page if necessary. */
    synchronized Tally admit(final String name, final long lengthMs, final String key)
    {
        final long nowMs = host.time();
        discardEndedWindows(nowMs);
        final Window.Id id = Window.Id.at(name, lengthMs, nowMs);
        final Window existing = find(id);
        final Tally known = existing == null ? null : existing.find(key);
        if (known != null && known.page() != null)
        {
            return known;
        }

        final byte[] encodedKey = Names.encode("The key of a counter", key, 0, Page.MAX_KEY_LENGTH);
        client.connection().requireTableWrites();
        // A flood of new keys must not stop this node from counting the keys that other nodes already count.
        if (storedLength >= (known == null ? limit() : limit() * 3 / 2))
        {
            throw refuse(name, "The counters of the cluster have reached their limit of " + limit() + " bytes, so " +
                "new keys are rejected until a window ends. Count fewer keys, use a shorter window, or increase " +
                "hearsay.tableLength on all nodes.");
        }
        // A share that cannot be written would be missing from the totals of the other nodes.
        final long freeLength = store().freeLength();
        if (storedLength >= freeLength && unwrittenLength() >= freeLength)
        {
            throw refuse(name, "The tables are full, so counters reject new keys. Remove keys from the tables, or " +
                "increase hearsay.tableLength on all nodes.");
        }

        final Window window = windowOf(id);
        storedLength -= window.storedLength();
        final Tally tally = window.admit(key, encodedKey);
        storedLength += window.storedLength();
        return tally;
    }

    private TableFullException refuse(final String name, final String reason)
    {
        shortage = reason;
        return new TableFullException("Cannot add a key to counters \"" + name + "\". " + reason);
    }

    @GuardedBy("this")
    private long unwrittenLength()
    {
        return windows.values().stream().mapToLong(Window::unwrittenLength).sum();
    }

    synchronized void queue(final Page page)
    {
        requireOpen();
        if (!page.isQueued())
        {
            page.isQueued(true);
            queued.add(page);
            if (!hasQueuedPages)
            {
                hasQueuedPages = true;
                client.wakePoller();
            }
        }
    }

    private long limit()
    {
        return client.connection().handle.table().tableLength() / LIMITS_PER_TABLE_LENGTH;
    }

    @GuardedBy("this")
    private void requireOpen()
    {
        if (isClosed)
        {
            throw new NodeClosedException("Cannot use counters, because the node is closed.");
        }
    }

    @GuardedBy("this")
    private Window windowOf(final Window.Id id)
    {
        Window window = windows.get(id);
        if (window == null)
        {
            window = new Window(id, nextWriterId++);
            windows.put(id, window);
            windowsByEnd.add(window);
            hasWindows = true;
        }
        return window;
    }

    @GuardedBy("this")
    private void discardEndedWindows(final long nowMs)
    {
        while (!windowsByEnd.isEmpty() && windowsByEnd.element().id.endMs() <= nowMs)
        {
            final Window ended = windowsByEnd.remove();
            windows.remove(ended.id);
            storedLength -= ended.storedLength();
            ended.discard();
        }
        hasWindows = !windows.isEmpty();
    }

    @Override
    public int doWork(final long nowNs)
    {
        if (isLoaded() && isStoreMissingEntries())
        {
            unload();
        }
        if (!hasQueuedPages || nowNs - flushDueNs < 0)
        {
            return 0;
        }

        flushDueNs = nowNs + FLUSH_INTERVAL_NS;
        return flush(MAX_PAGES_PER_FLUSH);
    }

    /** Writes queued pages without waiting for capacity, and returns their number. */
    private synchronized int flush(final int maxCount)
    {
        discardEndedWindows(host.time());
        final long unwrittenLength = unwrittenLength();
        final long processCount =
            Math.max(1, client.engine().field(EngineField.MEMBERS) * client.engine().receiverCount());
        long allowance = Math.min(limit() / processCount, 2 * limit() - (storedLength - unwrittenLength));
        if (allowance <= 0 && unwrittenLength > 0)
        {
            shortage = "The counters of the cluster are beyond their limit, so other nodes do not receive this " +
                "node's newest keys until a window ends. Count fewer keys, or use a shorter window.";
        }

        int count = 0;
        for (int remaining = queued.size(); remaining > 0 && count < maxCount; remaining--)
        {
            final Page page = queued.remove();
            final long growth = page.unwrittenLength();
            if (growth > 0 && allowance <= 0 && !page.window.isDiscarded())
            {
                queued.add(page);
            }
            else if (tryWrite(page))
            {
                allowance -= growth;
                count++;
            }
            else
            {
                page.isQueued(true);
                queued.add(page);
                break;
            }
        }
        hasQueuedPages = !queued.isEmpty();
        return count;
    }

    /** Returns false if the write must be repeated. */
    @GuardedBy("this")
    private boolean tryWrite(final Page page)
    {
        page.isQueued(false);
        final Duration ttl = Duration.ofMillis(page.window.id.endMs() - host.time());
        try
        {
            if (ttl.isPositive() && !table().tryPut(page.entryKey, page.encode(), ttl))
            {
                return false;
            }
            page.onWritten();
            return true;
        }
        catch (final TableFullException ex)
        {
            shortage = "The tables are full, so other nodes do not receive this node's counts. Remove keys, or " +
                "increase hearsay.tableLength on all nodes.";
            return false;
        }
        catch (final HearsayException | IllegalArgumentException ex)
        {
            failures.onError(ex);
            return true;
        }
    }

    @Override
    public boolean onTimer(final long nowNs)
    {
        if (hasWindows)
        {
            synchronized (this)
            {
                discardEndedWindows(host.time());
                if (flushedConnection != client.connection() && !isClosed) // A restarted engine may have lost pages.
                {
                    flushedConnection = client.connection();
                    windows.values().forEach(window -> window.ownPages().forEach(this::queue));
                }
            }
        }

        final String text = shortage;
        if (text != null)
        {
            if (!conditions.isRaised(Warning.Code.COUNTERS_FULL, 0))
            {
                conditions.raise(new Warning(Warning.Code.COUNTERS_FULL, text));
            }
            else if (tryEndShortage())
            {
                conditions.clear(Warning.Code.COUNTERS_FULL);
            }
        }
        return false;
    }

    /** Returns true if a new key would be admitted, and its page could be written. */
    private synchronized boolean tryEndShortage()
    {
        if (isClosed || storedLength < limit() && unwrittenLength() < store().freeLength())
        {
            shortage = null;
        }
        return shortage == null;
    }

    @Override
    public long idleNs(final long nowNs)
    {
        return hasQueuedPages ? flushDueNs - nowNs : Long.MAX_VALUE;
    }

    /** Callbacks can still count while the node drains. This component's last writes precede the end of all writes. */
    @Override
    public synchronized void onPhase(final Phase phase)
    {
        if (phase != Phase.DRAINING && !isClosed)
        {
            if (phase == Phase.FLUSHING && hasQueuedPages)
            {
                flush(Integer.MAX_VALUE);
            }
            isClosed = true;
            queued.clear();
            hasQueuedPages = false;
            discardEndedWindows(Long.MAX_VALUE);
        }
    }

    /** Waits until the queued pages have been written, or turn out not to fit. */
    @Override
    public synchronized boolean drain(final Phase phase)
    {
        if (queued.isEmpty() || !client.connection().isConnected())
        {
            return true;
        }

        final boolean isShortOfSpace = shortage != null;
        final int count = flush(MAX_PAGES_PER_FLUSH);
        return queued.isEmpty() || count == 0 && isShortOfSpace;
    }
}
