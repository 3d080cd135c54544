package io.hearsay.internal.core.table;

import java.util.ArrayDeque;
import java.util.ArrayList;

import io.hearsay.internal.core.table.WatchEvent.Type;
import org.agrona.DirectBuffer;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Object2ObjectHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which write of each key one consumer has received, and which keys are <em>pending</em> because they may have
 * changed since. Pending keys wait in the order in which they first changed, and a key's value is read when its turn
 * comes. A busy key therefore neither overtakes the others nor falls behind them.
 * <p>
 * A key has a slot only while it has a delivered or a pending value, so a consumer that stops polling costs no more
 * memory than its keys. Only the {@link ChangeFeed} uses a watcher's state. Not thread-safe.
 */
@NullMarked
public final class TableWatcher
{
    private static final int MIN_SPARE_SLOTS = 1_024;

    final byte[] name;

    /** The chosen keys, or the one prefix. */
    final ArrayList<WatchedTable.Selector> selectors = new ArrayList<>(1);
    boolean hasChosenKeys;

    /** The table with which this watcher is registered, and its index among the feed's watchers. */
    @Nullable WatchedTable table;
    int index;

    /** Finds the keys with the prefix. It is created for the first search that uses sorted keys. */
    @Nullable PrefixQuery query;

    private final Runnable onPending;
    private final Object2ObjectHashMap<WatchedKey, Slot> slotByKey = new Object2ObjectHashMap<>();
    private final ArrayList<Slot> slots = new ArrayList<>();
    private final ArrayDeque<Slot> spareSlots = new ArrayDeque<>(0);

    /** The head of the circular list of pending slots. */
    private final Slot pending = new Slot(Type.NONE);
    private final Slot snapshotStart = new Slot(Type.SNAPSHOT_START);
    private final Slot snapshotEnd = new Slot(Type.SNAPSHOT_END);
    private final Slot initialSync = new Slot(Type.INITIAL_SYNC);
    private boolean hasSnapshot;
    private boolean hasInitialSync;
    private Search search = Search.IDLE;
    private boolean mustSearchAgain;
    private boolean wasSyncedAtSearch;

    /** The numbers of slots and of chosen keys that the search has yet to visit, in descending order. */
    private int slotCursor;
    private int keyCursor;

    /** A search finds the changes that the log does not show. It reviews the slots, and then looks for new keys. */
    private enum Search
    {
        IDLE, QUEUED, REVIEWING, AWAITING_SCAN, SCANNING
    }

    /** The state of a key, or a marker in the list of pending slots. */
    private static final class Slot extends WatchedKey
    {
        private final Type type;
        private Slot previous = this;
        private Slot next = this;
        private int index;

        /** The flags of the latest removal that the log has shown, in case its tombstone is purged, or 0. */
        private int removalFlags;

        /** The following fields describe the delivered value, if there is one. */
        private boolean isDelivered;
        private boolean isEphemeral;
        private int generation;
        private long writer;
        private long counter;
        private long deadlineUs;

        Slot(final Type type)
        {
            this.type = type;
        }

        void unlink()
        {
            previous.next = next;
            next.previous = previous;
            previous = this;
            next = this;
        }
    }

    /**
     * Creates a watcher that is not registered yet.
     *
     * @param name the name of the table in UTF-8.
     * @param onPending runs when an event becomes available after there was none. It must not use the feed.
     */
    public TableWatcher(final byte[] name, final Runnable onPending)
    {
        this.name = name;
        this.onPending = onPending;
    }

    /** Returns the flags of the tombstone that describes an entry without a visible value, or 0 if it has one. */
    static int removalFlags(final DirectBuffer entry, final boolean isHidden)
    {
        if (!isHidden && !EntryFlyweight.isRemoved(entry, 0))
        {
            return 0;
        }
        if (EntryFlyweight.keepsOwners(entry, 0))
        {
            return EntryFlyweight.REMOVED | EntryFlyweight.WITHDRAWN;
        }
        if (isHidden || EntryFlyweight.hasFlag(entry, 0, EntryFlyweight.EXPIRED))
        {
            return EntryFlyweight.REMOVED | EntryFlyweight.EXPIRED;
        }

        final boolean hadNoSpace = EntryFlyweight.hasFlag(entry, 0, EntryFlyweight.NO_SPACE);
        return hadNoSpace ? EntryFlyweight.REMOVED | EntryFlyweight.NO_SPACE : EntryFlyweight.REMOVED;
    }

    /** Discards all keys and any search. */
    void clear()
    {
        while (!slots.isEmpty())
        {
            release(slots.get(slots.size() - 1));
        }
        while (pending.next != pending)
        {
            pending.next.unlink();
        }
        hasSnapshot = false;
        hasInitialSync = false;
        search = Search.IDLE;
        mustSearchAgain = false;
    }

    void beginSnapshot()
    {
        enqueue(snapshotStart);
    }

    int keyCount()
    {
        return slots.size();
    }

    boolean isSearching()
    {
        return search != Search.IDLE;
    }

    /** Handles a record of the log, with the result of {@link #removalFlags}. */
    void onChange(final WatchedKey key, final int removalFlags, final WatchedReplica replica)
    {
        final Slot slot = slotByKey.get(key);
        if (slot == null)
        {
            if (removalFlags == 0)
            {
                add(key);
            }
            return;
        }

        slot.removalFlags = removalFlags;
        if (removalFlags == 0)
        {
            enqueue(slot);
        }
        else
        {
            review(slot, replica);
        }
    }

    /** Returns true if the caller must queue this watcher. A search that has begun is completed before the next. */
    boolean requestSearch()
    {
        if (search == Search.IDLE)
        {
            search = Search.QUEUED;
            return true;
        }

        mustSearchAgain = search != Search.QUEUED;
        return false;
    }

    /** Visits one slot or chosen key. Returns false if all have been visited. */
    boolean reviewNext(final WatchedReplica replica, final boolean isSynced)
    {
        if (search == Search.QUEUED)
        {
            search = Search.REVIEWING;
            wasSyncedAtSearch = isSynced;
            slotCursor = slots.size();
            keyCursor = hasChosenKeys ? selectors.size() : 0;
        }

        slotCursor = Math.min(slotCursor, slots.size()); // Indexes never increase, so removals hide no slot.
        if (slotCursor > 0)
        {
            review(slots.get(--slotCursor), replica);
        }
        else if (keyCursor > 0)
        {
            addIfUnknown(selectors.get(selectors.size() - keyCursor--));
        }
        else
        {
            search = Search.AWAITING_SCAN;
        }
        return search == Search.REVIEWING;
    }

    void onScanStart()
    {
        search = Search.SCANNING;
    }

    void onScanned(final WatchedKey key)
    {
        if (search == Search.SCANNING)
        {
            addIfUnknown(key);
        }
    }

    /** Ends the search. Returns true if the caller must queue this watcher for another one. */
    boolean finishSearch()
    {
        if (!hasSnapshot)
        {
            hasSnapshot = true;
            enqueue(snapshotEnd);
        }
        if (!hasInitialSync && wasSyncedAtSearch)
        {
            hasInitialSync = true;
            enqueue(initialSync);
        }

        search = mustSearchAgain ? Search.QUEUED : Search.IDLE;
        mustSearchAgain = false;
        return search == Search.QUEUED;
    }

    /** Takes the first pending key or marker. */
    Type next(final WatchedReplica replica, final boolean isSynced, final WatchEvent event)
    {
        final Slot slot = pending.next;
        if (slot == pending)
        {
            return isSearching() ? Type.SEARCHING : Type.NONE;
        }

        slot.unlink();
        if (slot.type != Type.VALUE)
        {
            return slot.type;
        }

        event.length = replica.copyEntry(name, slot, event.buffer);
        if (event.length == TableReader.NO_VALUE)
        {
            // A new engine that has no space for a key has not removed it. A search follows when it has caught up.
            final boolean isUnknown =
                slot.isDelivered && slot.removalFlags == 0 && slot.generation != replica.generation && !isSynced;
            return isUnknown ? Type.SKIPPED : remove(slot, missedRemovalFlags(slot, replica), replica, event);
        }

        final boolean isHidden = replica.reader.wasHidden() || replica.reader.isExpired(event.buffer, 0);
        final int removalFlags = removalFlags(event.buffer, isHidden);
        return removalFlags == 0 ? update(slot, replica, event) : remove(slot, removalFlags, replica, event);
    }

    private static Type update(final Slot slot, final WatchedReplica replica, final WatchEvent event)
    {
        final long writer = EntryFlyweight.author(event.buffer, 0);
        final long counter = EntryFlyweight.counter(event.buffer, 0);
        final boolean isRepeat = slot.isDelivered && slot.writer == writer && slot.counter == counter;
        slot.isEphemeral = EntryFlyweight.isEphemeral(event.buffer, 0);
        event.isRestored = slot.isDelivered && slot.isEphemeral && slot.generation != replica.generation;
        event.deadlineUs = replica.deadlineUs(event.buffer);

        slot.isDelivered = true;
        slot.removalFlags = 0;
        slot.generation = replica.generation;
        slot.writer = writer;
        slot.counter = counter;
        slot.deadlineUs = event.deadlineUs;
        return isRepeat ? Type.SKIPPED : Type.VALUE;
    }

    private Type remove(final Slot slot, final int flags, final WatchedReplica replica, final WatchEvent event)
    {
        final Type type = slot.isDelivered ? Type.REMOVAL : Type.SKIPPED;
        event.length = replica.putKey(event.buffer, flags, name, slot);
        release(slot);
        return type;
    }

    /** Without a tombstone, returns the cause of a removal that the value and the state of the store suggest. */
    private static int missedRemovalFlags(final Slot slot, final WatchedReplica replica)
    {
        if (slot.removalFlags != 0)
        {
            return slot.removalFlags;
        }
        if (slot.deadlineUs <= replica.nowUs())
        {
            return EntryFlyweight.REMOVED | EntryFlyweight.EXPIRED;
        }
        if (replica.reader.isCopied() && !replica.reader.hasAllKeys())
        {
            return EntryFlyweight.REMOVED | EntryFlyweight.NO_SPACE;
        }

        return slot.isEphemeral ? EntryFlyweight.REMOVED | EntryFlyweight.WITHDRAWN : EntryFlyweight.REMOVED;
    }

    /** Makes a key pending, unless it has come and gone without being delivered. */
    private void review(final Slot slot, final WatchedReplica replica)
    {
        if (slot.isDelivered || replica.hasValue(name, slot))
        {
            enqueue(slot);
        }
        else
        {
            release(slot);
        }
    }

    private void addIfUnknown(final WatchedKey key)
    {
        if (!slotByKey.containsKey(key))
        {
            add(key);
        }
    }

    private void add(final WatchedKey key)
    {
        final Slot slot = spareSlots.isEmpty() ? new Slot(Type.VALUE) : spareSlots.pop();
        slot.copy(key);
        slot.isDelivered = false;
        slot.removalFlags = 0;
        slot.index = slots.size();
        slots.add(slot);
        slotByKey.put(slot, slot);
        enqueue(slot);
    }

    private void release(final Slot slot)
    {
        slot.unlink();
        slotByKey.remove(slot);
        slots.get(slots.size() - 1).index = slot.index;
        ArrayListUtil.fastUnorderedRemove(slots, slot.index);
        spareSlots.push(slot);
        while (spareSlots.size() > MIN_SPARE_SLOTS + slots.size())
        {
            spareSlots.pop();
        }
    }

    /** Appends a slot to the pending list, unless it already has a place there. */
    private void enqueue(final Slot slot)
    {
        if (slot.next == slot)
        {
            slot.previous = pending.previous;
            slot.next = pending;
            pending.previous.next = slot;
            pending.previous = slot;
            if (slot.previous == pending)
            {
                onPending.run();
            }
        }
    }
}
