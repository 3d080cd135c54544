package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Host;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** Opens a journal whose options have default values unless a test sets them. See {@link JournalContext}. */
public final class JournalBuilder
{
    private final Path directory;
    private String cluster = "";
    private Set<String> trustIds = Set.of();
    private int segmentLength = Disk.REAL.segmentLength();
    private SyncPolicy syncPolicy = SyncPolicy.INTERVAL;
    private long syncIntervalNs = JournalContext.Timing.DEFAULT_SYNC_INTERVAL_NS;
    private long retainedLength = EngineOption.JOURNAL_LENGTH.defaultValue();
    private long retainedMs = Long.MAX_VALUE;
    private int maxOrigins = 65_536;
    private long retryIntervalNs = JournalContext.Timing.DEFAULT_RETRY_INTERVAL_NS;
    private EpochClock epochClock = SystemEpochClock.INSTANCE;
    private NanoClock nanoClock = SystemNanoClock.INSTANCE;
    private ErrorHandler errorHandler = Throwable::printStackTrace;
    private Disk disk = Disk.REAL;
    private boolean manualMaintenance;

    public JournalBuilder(final Path directory)
    {
        this.directory = directory;
    }

    public Journal open() throws IOException
    {
        return Journal.open(build());
    }

    JournalContext build()
    {
        return new JournalContext(
            directory,
            cluster,
            trustIds,
            new JournalContext.Limits(segmentLength, retainedLength, retainedMs, maxOrigins),
            new JournalContext.Timing(syncPolicy, syncIntervalNs, retryIntervalNs, epochClock, nanoClock),
            Host.REAL,
            new Conditions(errorHandler, Host.REAL, Host.REAL),
            disk,
            manualMaintenance);
    }

    public JournalBuilder cluster(final String value)
    {
        cluster = value;
        return this;
    }

    JournalBuilder trustIds(final String... values)
    {
        trustIds = Set.of(values);
        return this;
    }

    public JournalBuilder segmentLength(final int value)
    {
        segmentLength = value;
        return this;
    }

    public JournalBuilder syncPolicy(final SyncPolicy value)
    {
        syncPolicy = value;
        return this;
    }

    public JournalBuilder syncIntervalNs(final long value)
    {
        syncIntervalNs = value;
        return this;
    }

    public JournalBuilder retainedLength(final long value)
    {
        retainedLength = value;
        return this;
    }

    public JournalBuilder retainedMs(final long value)
    {
        retainedMs = value;
        return this;
    }

    public JournalBuilder maxOrigins(final int value)
    {
        maxOrigins = value;
        return this;
    }

    public JournalBuilder retryIntervalNs(final long value)
    {
        retryIntervalNs = value;
        return this;
    }

    public JournalBuilder epochClock(final EpochClock value)
    {
        epochClock = value;
        return this;
    }

    public JournalBuilder nanoClock(final NanoClock value)
    {
        nanoClock = value;
        return this;
    }

    public JournalBuilder errorHandler(final ErrorHandler value)
    {
        errorHandler = value;
        return this;
    }

    JournalBuilder disk(final Disk value)
    {
        disk = value;
        return this;
    }

    public JournalBuilder manualMaintenance(final boolean value)
    {
        manualMaintenance = value;
        return this;
    }
}
