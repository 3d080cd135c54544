package io.hearsay.internal.journal;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.spi.MessageJournal.ReadHandler;
import io.hearsay.internal.core.spi.TableArchive;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import io.hearsay.internal.host.ServiceTask;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.shm.DirectoryLock;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Persists accepted messages in segment files. The agent thread calls the {@link MessageJournal} methods, which only
 * access memory. Once the journal is open, only the maintenance thread, <code>hearsay-journal</code>, accesses the
 * disk.
 * <p>
 * A message survives a process crash once {@link #writtenPosition} has reached its position, and a power failure once
 * {@link #syncedPosition} has. If an error terminates the maintenance thread, the engine must stop. Any
 * thread may close the journal after the agent has stopped using it.
 */
public final class Journal implements MessageJournal, AutoCloseable
{
    private static final long CLOSE_TIMEOUT_S = 5;
    private static final long HUNG_AFTER_NS = TimeUnit.SECONDS.toNanos(3);

    /** A longer interval between two checks is a pause of the whole process. */
    private static final long MAX_CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1_200);

    /** A volume has space for at least this many segments, unless they would be too short. */
    private static final int MIN_SEGMENTS_PER_VOLUME = 16;

    private final JournalContext context;
    private final DirectoryLock directory;
    private final DamageReport damage;
    private final StreamTable<StreamState> history;
    private final StoredOrigins stored;
    private final RemovalNotices notices;
    private final ReadRequests readRequests = new ReadRequests();
    private final RecordQueue queue;
    private final SegmentWriter writer;
    private final SegmentCatalog catalog;
    private final TableCheckpoints tables;
    private final RememberedMembers members;
    private final StoredOffers offers;
    private final StateFile positionFile;
    private final TrustMarkers trust;
    private final JournalMaintenance maintenance;
    private final UnsafeBuffer gap = new UnsafeBuffer(new byte[RecordDescriptor.GAP_LENGTH]);
    private final UnsafeBuffer stream = new UnsafeBuffer(new byte[RecordDescriptor.LOST_LENGTH]);
    private final Signal signal;
    private final boolean isSyncedPerBatch;
    private final long openedPosition;
    private Map<StoredPosition.Key, StoredPosition> positions = Map.of();

    /** The maintenance thread, or null if the caller or a simulation runs the journal's maintenance work instead. */
    private Thread thread;
    private long checkedPhase;
    private long checkedNs;
    private long blockedNs;
    private volatile boolean isFailed;
    private volatile boolean isClosed;

    private Journal(final JournalContext configured, final DirectoryLock directory) throws IOException
    {
        this.directory = directory;
        damage = new DamageReport(configured.conditions());
        history = new StreamTable<>(configured.limits().maxOrigins(), StreamState::new);
        stored = new StoredOrigins(configured.limits().maxOrigins());
        notices = new RemovalNotices(stored);
        final Recovery recovery = Recovery.run(configured, history, damage);
        context = fitToVolume(configured, recovery);
        final SegmentFile active = recovery.active();
        final int segmentLength = context.limits().segmentLength();
        final long first = recovery.nextFirst();
        queue = active == null ?
            new RecordQueue(segmentLength, first + SegmentDescriptor.HEADER_LENGTH, first + segmentLength) :
            new RecordQueue(segmentLength, active.firstPosition() + active.fileLength(), active.nextPosition());
        openedPosition = queue.position();
        catalog = new SegmentCatalog(context, recovery, history, notices);
        stored.restore(recovery.segments, history);
        members = new RememberedMembers(context, damage);
        offers = new StoredOffers(context, damage);
        positionFile = new StateFile(context, StoredPosition.FILE_NAME, damage);
        if (positionFile.exists() && !positionFile.read(
            contents -> positions = StoredPosition.decode(contents, openedPosition), "The listeners get a gap."))
        {
            positions = null;
        }
        else if (positionFile.exists() && positionFile.isStale())
        {
            positions.replaceAll((key, position) -> position.withoutCrashes());
        }
        signal = new Signal(context.host());
        isSyncedPerBatch = context.timing().syncPolicy() == SyncPolicy.EACH_BATCH;
        writer = new SegmentWriter(context, recovery, queue, catalog, history, damage);
        tables = new TableCheckpoints(context, queue, writer, damage, signal::signal);
        trust = new TrustMarkers(context);
        maintenance = new JournalMaintenance(
            context, directory, writer, catalog, new RangeScan(readRequests, catalog, damage), tables,
            trust, members.file, offers.file, positionFile);
    }

    private static JournalContext fitToVolume(final JournalContext context, final Recovery recovery)
    {
        final long available = recovery.segments.stream().mapToLong(segment -> segment.length).sum() /
            MIN_SEGMENTS_PER_VOLUME + context.disk().usableSpace(context.directory()) / MIN_SEGMENTS_PER_VOLUME;
        return context.withSegmentLength((int)Math.max(
            SegmentDescriptor.MIN_LENGTH, Math.min(context.limits().segmentLength(), Long.highestOneBit(available))));
    }

    /**
     * Opens a journal, recovers its contents and reports any corruption. For a new journal, this method also creates
     * the first segment, unless the disk is full or {@link JournalContext#isManualMaintenance} is set.
     *
     * @throws IOException if the directory is in use or belongs to another cluster, a file has an unknown version, a
     *     file operation fails, or Chronicle Bytes is missing.
     */
    public static Journal open(final JournalContext context) throws IOException
    {
        ByteWindow.requireLibrary();
        final DirectoryLock directory = JournalDirectory.claim(context);
        try
        {
            final Journal journal = new Journal(context, directory);
            if (!context.isManualMaintenance())
            {
                journal.maintenance.doWork();
                journal.thread = context.host().start(journal.new MaintenanceService());
            }
            return journal;
        }
        catch (final IOException | RuntimeException | Error ex)
        {
            directory.close();
            throw ex;
        }
    }

    private final class MaintenanceService implements Service
    {
        /** The state of the signal before the latest cycle. */
        private long token;

        @Override
        public int doWork()
        {
            token = signal.prepare();
            return isClosed ? Host.TERMINATED : maintenance.doWork();
        }

        @Override
        public long idleNs()
        {
            return signal.prepare() == token ? maintenance.idleNs() : 0;
        }

        @Override
        public void sleep(final long durationNs)
        {
            signal.await(token, durationNs);
        }

        @Override
        public Thread startThread(final Runnable loop)
        {
            return new ServiceTask(
                () ->
                {
                    loop.run();
                    maintenance.onClose();
                    CloseHelper.close(directory);
                },
                () -> isFailed = true,
                "the node and its clients are closing. Restart the node.",
                context.conditions()).start(maintenance.roleName());
        }

        @Override
        public void abort()
        {
            close();
        }
    }

    /** Returns the maintenance agent, which the caller must run if {@link JournalContext#manualMaintenance} is set. */
    public Agent maintenance()
    {
        return maintenance;
    }

    @Override
    public List<StreamPosition> restore()
    {
        return history.byAge().stream().map(StreamState::position).toList();
    }

    @Override
    public boolean appendStart(final long origin, final long sequence, final long timeMs)
    {
        return appendStreamPosition(RecordDescriptor.START, origin, sequence, timeMs);
    }

    @Override
    public boolean appendLost(
        final long origin, final long first, final long last, final boolean isFinal, final long timeMs)
    {
        stream.putLong(RecordDescriptor.STREAM_ORIGIN_OFFSET, origin);
        stream.putLong(RecordDescriptor.STREAM_SEQUENCE_OFFSET, first);
        stream.putLong(RecordDescriptor.LOST_LAST_OFFSET, last);
        final byte flags = isFinal ? RecordDescriptor.FINAL : 0;
        return append(RecordDescriptor.LOST, flags, timeMs, stream, RecordDescriptor.LOST_LENGTH) != FULL;
    }

    @Override
    public boolean appendSkipped(final long origin, final long sequence, final long timeMs)
    {
        return appendStreamPosition(RecordDescriptor.SKIPPED, origin, sequence, timeMs);
    }

    private boolean appendStreamPosition(final byte kind, final long origin, final long sequence, final long timeMs)
    {
        if (sequence < 1)
        {
            throw new IllegalArgumentException(
                "Cannot journal the stream position " + sequence + ": the sequence number must be at least 1.");
        }

        stream.putLong(RecordDescriptor.STREAM_ORIGIN_OFFSET, origin);
        stream.putLong(RecordDescriptor.STREAM_SEQUENCE_OFFSET, sequence);
        return append(kind, (byte)0, timeMs, stream, RecordDescriptor.STREAM_LENGTH) != FULL;
    }

    private long append(final byte kind, final byte flags, final long timeMs, final DirectBuffer body, final int length)
    {
        return wakeWriter(queue.append(kind, flags, timeMs, body, 0, length, 0));
    }

    private long wakeWriter(final long position)
    {
        VarHandle.fullFence();
        if (isSyncedPerBatch || !maintenance.needsNoWakeUp())
        {
            maintenance.onWoken();
            signal.signal();
        }
        return position;
    }

    @Override
    public long append(
        final DirectBuffer buffer, final int offset, final int length, final boolean isLocal, final long timeMs)
    {
        if (length > RecordDescriptor.MAX_BODY_LENGTH)
        {
            throw new IllegalArgumentException(
                "Cannot journal a batch of " + length + " bytes: the maximum is " + RecordDescriptor.MAX_BODY_LENGTH +
                ".");
        }

        final long origin = BatchFlyweight.origin(buffer, offset);
        final long message = BatchFragments.firstMessage(buffer, offset);
        final int flags = (isLocal ? RecordDescriptor.LOCAL : 0) | (message == 0 ? 0 : RecordDescriptor.FRAGMENTS);
        final long messagePosition = message == 0 ? 0 : stored.messagePosition(origin, message);
        final long position = wakeWriter(
            queue.append(RecordDescriptor.BATCH, (byte)flags, timeMs, buffer, offset, length, messagePosition));
        if (position != FULL)
        {
            final long first = BatchFlyweight.firstSequence(buffer, offset);
            stored.onStored(origin, first, first + BatchFlyweight.count(buffer, offset) - 1);
            final long lastMessage = message == 0 ? 0 : BatchFragments.lastMessage(buffer, offset);
            if (lastMessage >= first)
            {
                stored.onMessageBegun(origin, lastMessage, queue.recordPosition());
            }
        }

        return position;
    }

    @Override
    public long appendGap(final long count, final long timeMs)
    {
        gap.putLong(0, count);
        return append(RecordDescriptor.GAP, (byte)0, timeMs, gap, RecordDescriptor.GAP_LENGTH);
    }

    /** Returns true if an error has terminated the maintenance thread. Thread-safe. */
    public boolean isFailed()
    {
        return isFailed;
    }

    @Override
    public long position()
    {
        return queue.position();
    }

    /** Returns the end of the journal at the time when it was opened. Thread-safe. */
    public long openedPosition()
    {
        return openedPosition;
    }

    @Override
    public long writtenPosition()
    {
        return writer.writtenPosition();
    }

    @Override
    public long durablePosition()
    {
        return maintenance.durablePosition();
    }

    @Override
    public boolean isSyncing()
    {
        return context.isForced();
    }

    @Override
    public void requestSync(final long position)
    {
        if (position > durablePosition())
        {
            maintenance.requestSync(position);
            signal.signal();
        }
    }

    /** Sets the thread-safe action that wakes the agent when a {@linkplain #requestSync requested} sync has ended. */
    public void agentWaker(final Runnable waker)
    {
        maintenance.agentWaker(waker);
    }

    @Override
    public TableArchive tables()
    {
        return tables;
    }

    @Override
    public void rememberMembers(final Map<Long, byte[]> descriptions)
    {
        members.add(descriptions);
    }

    @Override
    public List<String> rememberedAddresses()
    {
        return members.addresses();
    }

    @Override
    public byte[] rememberedMember(final long nodeId)
    {
        return members.descriptionOf(nodeId);
    }

    @Override
    public void storeOffer(final StoredOffer offer)
    {
        offers.put(offer);
    }

    @Override
    public void removeOffer(final long origin)
    {
        offers.remove(origin);
    }

    @Override
    public List<StoredOffer> storedOffers()
    {
        return offers.all();
    }

    /** Returns the positions of the durable subscriptions when the journal was opened, or null if they are lost. */
    public Map<StoredPosition.Key, StoredPosition> restorePositions()
    {
        return positions;
    }

    /** Stores the first positions of this process before any message is delivered. A failure is retried later. */
    public void storeInitialPositions(final Map<StoredPosition.Key, StoredPosition> topics)
    {
        try
        {
            positionFile.replace(StoredPosition.encode(topics));
        }
        catch (final IOException ignore)
        {
            storePositions(topics);
        }
    }

    /** Stores positions in the background, and at the latest when the journal closes. Thread-safe. */
    public void storePositions(final Map<StoredPosition.Key, StoredPosition> topics)
    {
        positionFile.offer(StoredPosition.encode(topics));
        signal.signal();
    }

    /** Returns true if the latest positions have been written. Thread-safe. */
    public boolean arePositionsStored()
    {
        return positionFile.isFlushed();
    }

    /** Records a {@linkplain TrustMarkers trust ID} that the running node has loaded. Thread-safe. */
    public void addTrust(final String id)
    {
        trust.offer(id);
        signal.signal();
    }

    public Path directory()
    {
        return context.directory();
    }

    @Override
    public long storedFrom(final long origin)
    {
        notices.poll();
        return stored.storedFrom(origin);
    }

    @Override
    public boolean requestRead(final long token, final long origin, final long first, final long last)
    {
        final boolean isAccepted = readRequests.offer(token, origin, first, last, queue.position());
        signal.signal();
        return isAccepted;
    }

    @Override
    public int poll(final ReadHandler handler, final int limit)
    {
        notices.poll();
        return readRequests.poll(handler, limit);
    }

    /** Returns the position up to which messages are synced to disk and survive a power failure. Thread-safe. */
    public long syncedPosition()
    {
        return writer.syncedPosition();
    }

    /** Returns true if the journal cannot be written because of a full disk or another I/O error. Thread-safe. */
    public boolean isWriteFailing()
    {
        return maintenance.isWriteFailing();
    }

    /** Describes the I/O error of the latest write, or returns null if that write has succeeded. Thread-safe. */
    public String writeError()
    {
        return maintenance.writeError();
    }

    public boolean isDiskHung()
    {
        return blockedNs >= HUNG_AFTER_NS && maintenance.phase() == checkedPhase;
    }

    @Override
    public boolean isDiskUnavailable()
    {
        return isWriteFailing() || isDiskHung();
    }

    /** Finds out whether the maintenance thread is blocked. The agent thread must call this at least once a second. */
    public void checkDisk(final long nowNs)
    {
        final long phase = maintenance.phase();
        blockedNs = phase % 2 == 1 && phase == checkedPhase ?
            blockedNs + Math.min(MAX_CHECK_INTERVAL_NS, nowNs - checkedNs) : 0;
        checkedPhase = phase;
        checkedNs = nowNs;
        if (!isDiskHung())
        {
            context.conditions().clear(Warning.Code.DISK_HUNG, 0);
        }
        else if (!context.conditions().isRaised(Warning.Code.DISK_HUNG, 0))
        {
            context.conditions().raise(new Warning(Warning.Code.DISK_HUNG,
                "Journal " + context.directory() + " has been waiting " +
                "for its disk for 3 s. The node continues, but cannot store messages. Check the disk."));
        }
    }

    /** Returns the number of corrupt records and corrupt or truncated files found since startup. Thread-safe. */
    public long damageCount()
    {
        return damage.count();
    }

    /** Returns the total length of all segments in bytes, as if the last one were full. Thread-safe. */
    public long totalLength()
    {
        return catalog.totalLength();
    }

    /**
     * Syncs the journal to disk unless the policy is {@link SyncPolicy#NONE}, and unlocks its directory. Idempotent.
     */
    @Override
    public void close()
    {
        if (isClosed)
        {
            return;
        }

        isClosed = true;
        signal.signal();
        if (thread != null && !awaitTermination() && !isFailed)
        {
            context.conditions().raise(new Warning(Warning.Code.DISK_HUNG,
                "Journal " + context.directory() + " has been waiting for its disk for " + CLOSE_TIMEOUT_S +
                " s, and finishes closing in the background.").about("close"));
            return;
        }

        try
        {
            if (thread == null)
            {
                context.disk().awaitDevice();
                while (maintenance.phase() % 2 != 0) // A simulated maintenance thread is still blocked in a cycle.
                {
                    context.host().pause(Signal.POLL_INTERVAL_NS);
                }
                maintenance.onClose();
            }
            maintenance.release();
        }
        finally
        {
            CloseHelper.close(directory);
        }
    }

    /** Waits for the maintenance thread to terminate, and returns false if it has stopped making progress. */
    private boolean awaitTermination()
    {
        boolean isInterrupted = false;
        for (long phase = -1; thread.isAlive() && phase != maintenance.phase();)
        {
            try
            {
                final long before = maintenance.phase();
                thread.join(TimeUnit.SECONDS.toMillis(CLOSE_TIMEOUT_S));
                phase = before;
            }
            catch (final InterruptedException ignore)
            {
                isInterrupted = true;
            }
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }
}
