package io.hearsay.internal.client.table;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.hearsay.NotSyncedException;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.EntryHeader;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.client.connection.Attachment;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.core.counters.TableRows;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.PrefixQuery;
import io.hearsay.internal.core.table.SortedKeys;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.Arguments;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.shm.ReadStamp;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Implements {@link SharedTable}. */
@NullMarked
public final class ClientTable implements SharedTable
{
    /** About 146 years, so that the difference between a deadline and any reading of the clock cannot overflow. */
    private static final long MAX_TTL_NS = Long.MAX_VALUE / 2;

    private static final DirectBuffer EMPTY = new UnsafeBuffer(new byte[0]);

    private final Attachment attachment;
    private final TableRecovery recovery;
    private final TableFeed feed;
    private final Wait wait;
    private final LongSupplier syncState = () -> state(Awaited.SYNC);
    private final LongSupplier copyState = () -> state(Awaited.COPY);
    private final byte[] name;

    /** Every member may write the rates of its listeners. They are rewritten regularly, and need no recovery. */
    private final boolean isRates;
    private final ExpandableArrayBuffer entry = new ExpandableArrayBuffer(1_024);
    private final ExpandableArrayBuffer pendingValue = new ExpandableArrayBuffer();
    private final ReplicaAccess access;
    private final ClientEntry header;
    private final TableScan scan;
    private final LongSupplier changeState = () -> state(Awaited.CHANGE);

    /** Created when the application first selects keys or polls. */
    private @Nullable TablePoller poller;

    /** The entry and the stamp that the latest successful read has found. */
    private DirectBuffer found = pendingValue;
    private int foundLength;
    private ReadStamp stamp = ReadStamp.NEVER_CURRENT;

    /** The slot in which the engine has last counted this table. */
    private int countSlot = TableRows.OTHERS;

    /** The part of an entry that a read needs. */
    public enum Need
    {
        PRESENCE, VALUE, VALUE_AND_STAMP
    }

    private enum Awaited
    {
        CHANGE, COPY, SYNC
    }

    ClientTable(
        final Attachment attachment,
        final TableRecovery recovery,
        final TableFeed feed,
        final String name,
        final Wait wait)
    {
        this.attachment = attachment;
        this.recovery = recovery;
        this.feed = feed;
        this.wait = wait;
        this.name = name.getBytes(StandardCharsets.UTF_8);
        isRates = name.equals(TableLimits.RATES_TABLE);
        access = new ReplicaAccess(attachment, recovery, !isRates);
        header = new ClientEntry(wait.host());
        scan = new TableScan(this.name, header, feed);
    }

    @Override
    public long put(
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength,
        final DirectBuffer value,
        final int valueOffset,
        final int valueLength)
    {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        return write(0, 0, key, keyOffset, keyLength, value, valueOffset, valueLength);
    }

    @Override
    public long put(
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength,
        final DirectBuffer value,
        final int valueOffset,
        final int valueLength,
        final long ttl,
        final TimeUnit unit)
    {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(unit, "unit");
        final long ttlNs = unit.toNanos(ttl);
        if (ttlNs <= 0)
        {
            throw new IllegalArgumentException("The time to live must be positive, but is " + ttlNs + " ns.");
        }

        return write(EntryFlyweight.HAS_EXPIRY, ttlNs, key, keyOffset, keyLength, value, valueOffset, valueLength);
    }

    @Override
    public long putEphemeral(
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength,
        final DirectBuffer value,
        final int valueOffset,
        final int valueLength)
    {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        return write(EntryFlyweight.EPHEMERAL, 0, key, keyOffset, keyLength, value, valueOffset, valueLength);
    }

    private long write(
        final int flags,
        final long ttlNs,
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength,
        final DirectBuffer value,
        final int valueOffset,
        final int valueLength)
    {
        if (keyLength > MAX_KEY_LENGTH || valueLength > MAX_VALUE_LENGTH)
        {
            return GossipClient.TOO_LONG;
        }

        final int valueAt = EntryFlyweight.put(entry, 0, flags, name, key, keyOffset, keyLength);
        if (ttlNs > 0)
        {
            // The wall clock is rounded down to milliseconds, and an entry must not expire early.
            EntryFlyweight.expiry(entry, 0, (wait.host().time() + 1) * 1_000 + ttlNs / 1_000);
            EntryFlyweight.pendingDeadlineNs(entry, 0, wait.host().nanoTime() + Math.min(ttlNs, MAX_TTL_NS));
        }
        entry.putBytes(valueAt, value, valueOffset, valueLength);
        return offer(valueAt + valueLength);
    }

    /** Returns the longest total of key and value that this client's store and ring accept in a plain put. */
    public int maxDataLength()
    {
        if (!access.enter())
        {
            return Integer.MAX_VALUE; // The first write reports that the client is closed.
        }

        try
        {
            return Math.min(access.reader().maxEntryLength(), access.connection().main.maxMessageLength()) -
                EntryFlyweight.HEADER_LENGTH - name.length;
        }
        finally
        {
            access.connection().exit();
        }
    }

    /** Returns true if a plain put would fail as {@link GossipClient#TOO_LONG}. Writes nothing. */
    public boolean isTooLong(final DirectBuffer key, final int valueLength)
    {
        return isTooLong(key.capacity(), valueLength, maxDataLength());
    }

    /** Works like {@link #isTooLong(DirectBuffer, int)}, given the {@link #maxDataLength()}. */
    public static boolean isTooLong(final int keyLength, final int valueLength, final int maxDataLength)
    {
        return keyLength > MAX_KEY_LENGTH || valueLength > MAX_VALUE_LENGTH || keyLength + valueLength > maxDataLength;
    }

    @Override
    public long remove(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        Objects.requireNonNull(key, "key");
        return keyLength > MAX_KEY_LENGTH ? GossipClient.TOO_LONG :
            offer(EntryFlyweight.put(entry, 0, EntryFlyweight.REMOVED, name, key, keyOffset, keyLength));
    }

    @Override
    public long withdraw(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        Objects.requireNonNull(key, "key");
        final int flags = EntryFlyweight.REMOVED | EntryFlyweight.WITHDRAWN;
        disown(key, keyOffset, keyLength);
        return keyLength > MAX_KEY_LENGTH ?
            GossipClient.TOO_LONG : offer(EntryFlyweight.put(entry, 0, flags, name, key, keyOffset, keyLength));
    }

    /** Keeps the client from restoring its ephemeral value for a key when it reattaches. Needs no engine. */
    public void disown(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        if (keyLength <= MAX_KEY_LENGTH)
        {
            EntryFlyweight.put(entry, 0, 0, name, key, keyOffset, keyLength);
            recovery.disown(entry);
        }
    }

    /**
     * Runs several writes only if all of them fit without a wait for the engine. Excludes other writers meanwhile.
     *
     * @param dataLengths the total length of the key and the value of each write.
     * @return the result of the writes, or null if they do not fit.
     */
    public <T> @Nullable T writeIfAllFit(final IntStream dataLengths, final Supplier<T> writes)
    {
        if (!access.enter())
        {
            return writes.get(); // The first write reports that the client is closed.
        }

        final ClientConnection connection = access.connection();
        final TableReader reader = access.reader();
        try
        {
            final int[] lengths = dataLengths.map(data -> EntryFlyweight.HEADER_LENGTH + name.length + data).toArray();
            final long storedLength = Arrays.stream(lengths).mapToLong(TableReader::storedLength).sum();
            synchronized (recovery)
            {
                final LastReplica replica = recovery.last();
                final boolean fits = !reader.mayOverflow(access.pendingWrites().update() + storedLength) &&
                    access.pendingWrites().hasCapacity(lengths) && connection.main.hasCapacity(lengths) &&
                    (replica == null || replica.writes.hasCapacity(lengths));
                return fits ? writes.get() : null;
            }
        }
        finally
        {
            connection.exit();
        }
    }

    private long offer(final int length)
    {
        if (!access.enter())
        {
            return GossipClient.CLOSED;
        }

        final ClientConnection connection = access.connection();
        final TableReader reader = access.reader();
        try
        {
            if (!isRates)
            {
                connection.rules.requireTableWrites();
            }
            if (!reader.isLengthAllowed(length))
            {
                return GossipClient.TOO_LONG;
            }
            synchronized (recovery)
            {
                return offer(access.pendingWrites(), length);
            }
        }
        finally
        {
            connection.exit();
        }
    }

    private long offer(final PendingWrites pendingWrites, final int length)
    {
        final ClientConnection connection = access.connection();
        final TableReader reader = access.reader();
        final LastReplica replica = isRates ? null : recovery.last();
        if (reader.mayOverflow(pendingWrites.update()) || !pendingWrites.hasCapacity(length) ||
            replica != null && !replica.writes.hasCapacity(length))
        {
            return connection.isConnected() ? GossipClient.BACK_PRESSURED : connection.disconnectedResult();
        }
        if (!reader.hasCapacity(entry, 0, length))
        {
            return GossipClient.TABLE_FULL;
        }

        // The client's copies always need the monotonic deadline, but an engine with another clock cannot use it.
        final long deadlineNs = EntryFlyweight.pendingDeadlineNs(entry, 0);
        EntryFlyweight.pendingDeadlineNs(entry, 0, connection.sharesClock() ? deadlineNs : 0);
        final long position =
            connection.main.offer(entry, 0, length, BatchFlyweight.TABLE_TOPIC, PublicationDescriptor.RELIABLE);
        if (position > 0)
        {
            EntryFlyweight.pendingDeadlineNs(entry, 0, deadlineNs);
            if (isVisible(pendingWrites, replica))
            {
                pendingWrites.add(entry, length, position);
                if (replica != null)
                {
                    replica.writes.add(entry, length, position);
                }
            }
            if (!isRates)
            {
                recovery.onWrite(connection, entry, length, position);
            }
        }
        return position;
    }

    /** Returns false if a write is a withdrawal that does not remove its key. */
    private boolean isVisible(final PendingWrites pendingWrites, final @Nullable LastReplica replica)
    {
        if (!EntryFlyweight.isWithdrawn(entry, 0))
        {
            return true;
        }

        final TableReader stored = replica == null ? access.reader() : replica.reader;
        final long nodeId = replica == null ? access.connection().nodeId() : replica.nodeId;
        final boolean isEphemeral =
            stored.copyEntry(entry, pendingValue) != NO_VALUE && EntryFlyweight.isEphemeral(pendingValue, 0);
        final boolean isOwn = isEphemeral && EntryFlyweight.writer(pendingValue, 0) == nodeId;
        final boolean hasOtherOwner = isEphemeral && (stored.wasShared() || !isOwn && !stored.wasHidden());
        if (hasOtherOwner && replica == null)
        {
            return false; // The engine will replace the value with that of a remaining owner.
        }
        if ((replica == null ? pendingWrites : replica.writes).copyNewest(entry, pendingValue))
        {
            return EntryFlyweight.isEphemeral(pendingValue, 0);
        }

        // The table shows only the node that has written a value, and not which of its clients has done so.
        return isOwn;
    }

    @Override
    public int get(
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength,
        final MutableDirectBuffer value,
        final int valueOffset)
    {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        final int length = find(key, keyOffset, keyLength, Need.VALUE, true);
        if (length > 0)
        {
            value.putBytes(valueOffset, found, EntryFlyweight.valueOffset(found, 0), length);
        }
        return length;
    }

    /**
     * Works like {@link #get(DirectBuffer, int, int, MutableDirectBuffer, int)}, but leaves the value in
     * {@link #foundEntry()}.
     *
     * @param provesAbsence false to return {@link #NO_VALUE} even if the replica may be missing the key.
     */
    public int find(
        final DirectBuffer key, final int keyOffset, final int keyLength, final Need need, final boolean provesAbsence)
    {
        header.clear();
        if (!access.enterForRead())
        {
            throw closed();
        }

        try
        {
            if (keyLength > MAX_KEY_LENGTH)
            {
                return NO_VALUE;
            }

            final boolean hadAllKeys = access.source().hasAllKeys();
            EntryFlyweight.put(entry, 0, 0, name, key, keyOffset, keyLength);
            final int length = lookUp(need);
            foundLength = length;
            if (length == NO_VALUE && provesAbsence && !hadAllKeys)
            {
                throw notSynced();
            }
            return length;
        }
        finally
        {
            access.exit();
        }
    }

    private int lookUp(final Need need)
    {
        stamp = ReadStamp.NEVER_CURRENT;
        final int pendingLength = access.unappliedWrites().get(entry, pendingValue);
        if (pendingLength >= 0)
        {
            found = pendingValue;
            header.onPending(pendingValue, 0, access.connection().nodeId());
        }
        if (pendingLength != PendingWrites.NOT_PENDING)
        {
            return pendingLength;
        }

        final TableReader source = access.source();
        final int length = source.load(entry, need != Need.PRESENCE);
        if (length != NO_VALUE)
        {
            found = source.lastEntry();
            header.onStored(found, source);
            if (need == Need.VALUE_AND_STAMP && access.last() == null)
            {
                stamp = new RecordStamp(
                    attachment, access.connection(), access.pendingWrites(), access.stampReader(), source.lastRecord(),
                    source.lastSequence(), source.lastDeadlineUs(), PendingWrites.slot(entry));
            }
        }
        return length;
    }

    /** Returns a buffer on the heap that has the entry of the latest successful {@link #find} at offset 0. */
    public DirectBuffer foundEntry()
    {
        return found;
    }

    /** Returns the length of that entry's value. */
    public int foundLength()
    {
        return foundLength;
    }

    @Override
    public EntryHeader header()
    {
        return header;
    }

    /** Returns the stamp of the value that the latest {@link #find} has found. */
    public ReadStamp foundStamp()
    {
        return stamp;
    }

    /** Returns the feed that all watchers of this table's client share. */
    TableFeed feed()
    {
        return feed;
    }

    @Override
    public void watchPrefix(final DirectBuffer keyPrefix, final int prefixOffset, final int prefixLength)
    {
        Objects.requireNonNull(keyPrefix, "keyPrefix");
        poller().watchPrefix(keyPrefix, prefixOffset, prefixLength);
    }

    @Override
    public void watchKeys(final Collection<? extends DirectBuffer> keys)
    {
        Arguments.requireElements(keys, "keys");
        final List<byte[]> copies = new ArrayList<>();
        for (final DirectBuffer key : keys)
        {
            if (key.capacity() > MAX_KEY_LENGTH)
            {
                throw new IllegalArgumentException(TableLimits.explain(key.capacity(), 0));
            }
            final byte[] copy = new byte[key.capacity()];
            key.getBytes(0, copy);
            copies.add(copy);
        }
        poller().watchKeys(copies);
    }

    private TablePoller poller()
    {
        if (poller == null)
        {
            // The rates never come from the last replica, which the shared feed may be reading.
            final TableFeed source =
                isRates ? new TableFeed(new ReplicaAccess(attachment, recovery, false), wait.host()) : feed;
            poller = new TablePoller(source, name, header);
            poller.watchPrefix(EMPTY, 0, 0);
        }
        return poller;
    }

    @Override
    public int poll(final ChangeHandler changeHandler, final int limit)
    {
        Objects.requireNonNull(changeHandler, "changeHandler");
        if (!access.enterForRead())
        {
            return 0;
        }

        final TableReader source = access.source();
        final long version = source.version();
        access.exit();
        return poller().isIdle(source, version) ? 0 : poller().poll(changeHandler, limit, source, version);
    }

    @Override
    public boolean awaitChange(final long timeout, final TimeUnit unit)
    {
        Objects.requireNonNull(unit, "unit");
        return wait.await(1, unit.toNanos(timeout), changeState);
    }

    @Override
    public int forEach(final ChangeHandler handler)
    {
        return forEach(EMPTY, 0, 0, handler);
    }

    @Override
    public int forEach(
        final DirectBuffer keyPrefix, final int prefixOffset, final int prefixLength, final ChangeHandler handler)
    {
        Objects.requireNonNull(keyPrefix, "keyPrefix");
        Objects.requireNonNull(handler, "handler");
        return scan(keyPrefix, prefixOffset, prefixLength, prefixLength > 0, handler);
    }

    /** Works like {@link #forEach(DirectBuffer, int, int, ChangeHandler)}, but never builds the sorted keys. */
    public int scan(final byte[] keyPrefix, final ChangeHandler handler)
    {
        return scan(new UnsafeBuffer(keyPrefix), 0, keyPrefix.length, false, handler);
    }

    private int scan(
        final DirectBuffer keyPrefix,
        final int prefixOffset,
        final int prefixLength,
        final boolean usesSortedKeys,
        final ChangeHandler handler)
    {
        enterForQuery();
        // The handler may use this table, and thereby select another replica.
        final ClientConnection entered = access.connection();
        final LastReplica replica = access.last();
        try
        {
            return scan.begin(access, keyPrefix, prefixOffset, prefixLength).forEach(usesSortedKeys, handler);
        }
        finally
        {
            ReplicaAccess.exit(entered, replica);
        }
    }

    /**
     * Passes the pending writes to the keys with a prefix to a handler, and then the stored keys in ascending order to
     * a visitor, which may call {@link #find}.
     *
     * @return false if the sorted keys are unavailable, in which case the caller must discard the result and scan.
     */
    public boolean forEachSorted(
        final byte[] keyPrefix, final ChangeHandler pendingHandler, final SortedKeys.Visitor visitor)
    {
        enterForQuery();
        final ClientConnection entered = access.connection();
        final LastReplica replica = access.last();
        try
        {
            scan.begin(access, new UnsafeBuffer(keyPrefix), 0, keyPrefix.length).forEachPending(pendingHandler);
            return feed.run(new PrefixQuery(name, visitor).begin(keyPrefix, 0, keyPrefix.length), access.generation());
        }
        finally
        {
            ReplicaAccess.exit(entered, replica);
        }
    }

    @Override
    public int size()
    {
        return count(Integer.MAX_VALUE);
    }

    public boolean isEmpty()
    {
        return count(1) == 0;
    }

    /** Counts the values. It may stop counting at the limit. */
    private int count(final int limit)
    {
        enterForQuery();
        try
        {
            final TableScan counter = scan.begin(access, EMPTY, 0, 0);
            final int count = counter.hasPendingWrites() || access.last() != null ? TableRows.UNKNOWN : engineCount();
            return count == TableRows.UNKNOWN ? counter.count(limit) : count;
        }
        finally
        {
            header.clear();
            access.exit();
        }
    }

    private int engineCount()
    {
        final TableRows rows = access.connection().view.tableRows();
        final int count = rows.exactKeyCount(countSlot, name);
        if (count != TableRows.UNKNOWN)
        {
            return count;
        }
        countSlot = rows.find(name);
        return rows.exactKeyCount(countSlot, name);
    }

    /** Selects a replica that has all keys. The caller must exit it. */
    private void enterForQuery()
    {
        if (!access.enterForRead())
        {
            throw closed();
        }
        if (!access.source().hasAllKeys())
        {
            try
            {
                throw notSynced();
            }
            finally
            {
                access.exit();
            }
        }
    }

    @Override
    public boolean awaitInitialSync(final long timeout, final TimeUnit unit)
    {
        Objects.requireNonNull(unit, "unit");
        return wait.await(1, unit.toNanos(timeout), syncState);
    }

    /** Works like {@link #awaitInitialSync}, but waits only until the replica that it reads has the tables. */
    public boolean awaitCopy(final long timeoutNs)
    {
        return wait.await(1, timeoutNs, copyState);
    }

    /** Returns the unused bytes of the store's capacity, which can be negative, or the maximum if that is unknown. */
    public long freeLength()
    {
        if (!access.enterForRead())
        {
            return Long.MAX_VALUE;
        }

        try
        {
            return access.source().capacity() - access.source().usedLength();
        }
        finally
        {
            access.exit();
        }
    }

    /** Returns true if the replica that this table reads has been copied, but has had no space for some entries. */
    public boolean isMissingEntries()
    {
        if (!access.enterForRead())
        {
            return false;
        }

        try
        {
            return access.source().isCopied() && !access.source().hasAllKeys();
        }
        finally
        {
            access.exit();
        }
    }

    /** Returns 1 if the awaited event has occurred. */
    private long state(final Awaited awaited)
    {
        attachment.keepAlive();
        if (!access.enterForRead())
        {
            return attachment.isTerminated() ? Wait.CLOSED : 0;
        }

        try
        {
            final boolean isReady = switch (awaited)
            {
                case CHANGE -> poller == null || !poller.isIdle(access.source(), access.source().version());
                case COPY -> access.source().isCopied();
                case SYNC -> !recovery.isRecovering() && access.reader().isComplete();
            };
            if (isReady)
            {
                return 1;
            }
            return attachment.isTerminated() ? Wait.CLOSED : 0;
        }
        finally
        {
            access.exit();
        }
    }

    @Override
    public long put(final String key, final String value)
    {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        final DirectBuffer keyBytes = bytes(key);
        final DirectBuffer valueBytes = bytes(value);
        return put(keyBytes, 0, keyBytes.capacity(), valueBytes, 0, valueBytes.capacity());
    }

    @Override
    public long remove(final String key)
    {
        Objects.requireNonNull(key, "key");
        final DirectBuffer keyBytes = bytes(key);
        return remove(keyBytes, 0, keyBytes.capacity());
    }

    @Override
    public @Nullable String get(final String key)
    {
        Objects.requireNonNull(key, "key");
        final DirectBuffer keyBytes = bytes(key);
        final ExpandableArrayBuffer value = new ExpandableArrayBuffer();
        final int length = get(keyBytes, 0, keyBytes.capacity(), value, 0);
        return length == NO_VALUE ? null : value.getStringWithoutLengthUtf8(0, length);
    }

    private NotSyncedException notSynced()
    {
        final TableReader source = access.source();
        final String cause = source.isCopied() && !source.hasAllKeys() ?
            "this node's store is full, so existing keys may be missing. Remove keys, or restart the node with a " +
            "larger hearsay.tableLength." :
            "this node has not copied the cluster's tables yet, so existing keys may be missing. Call " +
            "awaitInitialSync before reading.";
        return new NotSyncedException(
            "Cannot read table \"" + new String(name, StandardCharsets.UTF_8) + "\", because " + cause);
    }

    private IllegalStateException closed()
    {
        return new IllegalStateException("Cannot read the table \"" + new String(name, StandardCharsets.UTF_8) +
            "\", because its client is closed. Open the table with a new client.");
    }

    private static DirectBuffer bytes(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
    }
}
