package io.hearsay.perf.scale;

import java.io.IOException;
import java.io.PrintStream;

import io.hearsay.internal.core.testing.AgentMemory;
import io.hearsay.internal.core.testing.MemoryGrowth;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;

/**
 * Measures an engine's total memory and its memory per peer, origin, retained message, sender and address. The rig
 * walks the object graph, so other activity on the machine does not affect the results. <i>typical</i> is the average
 * between two powers of two, and <i>at most</i> is the worst case just after a table resize.
 */
public final class MemoryRig implements Rig
{
    private static final int KIB = 1_024;
    private static final int[] BATCH_SIZES = {1, 2, 4, 7, 20, 113};

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        addAgent(results);
        SenderMemory.addTo(results);
        TransportMemory.addTo(results);
        EngineMemory.addTo(results);
    }

    private static void addAgent(final Results results)
    {
        final MemoryGrowth capacity = AgentMemory.ofOriginCapacity();
        final MemoryGrowth retained = AgentMemory.ofOriginsWithOneRetained();
        final MemoryGrowth ordered = AgentMemory.ofOriginsOfAnOrderedClient();
        final MemoryGrowth logByte = AgentMemory.ofLogCapacity();
        add(results, "peer", AgentMemory.ofPeers());
        add(results, "origin, idle", sum(AgentMemory.ofIdleOrigins(), capacity));
        add(results, "origin with 1 retained message", sum(retained, capacity));
        add(results, "origin with 2 retained messages, 1 " +
            "missing", sum(AgentMemory.ofOriginsWithOneMissing(), capacity));
        // The two worst cases may occur at different origin counts, so their difference can be below the typical cost.
        final double client = ordered.typical() - retained.typical();
        add(results, "origin, for each ordered " +
            "client", client, Math.max(client, ordered.worstCase() - retained.worstCase()));
        add(results, "tombstone of an evicted origin", AgentMemory.ofTombstones());
        add(results, "preallocated origin slot (maxOrigins)", capacity);
        add(results, "KiB of log, preallocated in the index " +
            "(logLength)", KIB * logByte.typical(), KIB * logByte.worstCase());
        for (final int run : BATCH_SIZES)
        {
            add(
                results, "retained message of 64 B excluding its payload, in a batch of " + run,
                AgentMemory.ofRetainedMessages(run));
        }
    }

    private static MemoryGrowth sum(final MemoryGrowth one, final MemoryGrowth other)
    {
        return new MemoryGrowth(one.typical() + other.typical(), one.worstCase() + other.worstCase(), one.count());
    }

    static void add(final Results results, final String label, final MemoryGrowth growth)
    {
        add(results, label, growth.typical(), growth.worstCase());
    }

    static void add(final Results results, final String label, final double typical, final double worstCase)
    {
        results.add(new Row().of("bytes for each", label).metric("typical", typical).metric("at most", worstCase));
    }
}
