package io.hearsay.internal.engine;

import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.TableFile;

/** Resources that an {@link EngineAgent} owns and releases. There may be no log and no journal. */
public record EngineResources(
    EngineDirectory directory,
    EngineFile file,
    EngineCounters counters,
    CounterReader counterReader,
    EngineErrors errors,
    EngineClock clock,
    LogMemory log,
    TableFile table,
    Journal journal,
    long closeTimeoutNs)
{
}
