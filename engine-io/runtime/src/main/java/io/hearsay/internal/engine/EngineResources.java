package io.hearsay.internal.engine;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.TableFile;

/**
 * The resources that an {@link EngineAgent} owns and releases. The log, the table and the journal may be null.
 */
public record EngineResources(
    EngineDirectory directory,
    EngineFile file,
    EngineCounters counters,
    CounterReader counterReader,
    EngineErrors errorLog,
    Conditions conditions,
    EngineClock clock,
    LogMemory log,
    TableFile table,
    Journal journal,
    long closeTimeoutNs,
    int minMembers)
{
}
