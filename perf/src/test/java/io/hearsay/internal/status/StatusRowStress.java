package io.hearsay.internal.status;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.counters.LatencyHistogram;
import io.hearsay.internal.core.counters.LatencyHistogramDescriptor;
import io.hearsay.internal.core.counters.StatusDescriptor;
import io.hearsay.internal.core.counters.StatusWriters;
import io.hearsay.perf.stress.Slab;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/**
 * Stress tests that read status tables and histograms while the engine writes them.
 */
public final class StatusRowStress
{
    private static final CounterScope SCOPE = CounterScope.CLIENT;
    private static final List<CounterDescriptor> COLUMNS = CounterDescriptor.of(SCOPE);
    private static final String OLD = "old";
    private static final String NEW = "newcomer";
    private static final int TIMES = 20;

    private StatusRowStress()
    {
    }

    /** A status table with one row, in which every column equals the key so that torn reads are detectable. */
    static class Row
    {
        private final UnsafeBuffer buffer = Slab.take(StatusDescriptor.tableLength(SCOPE, 1));
        final CounterTable table = StatusWriters.table(buffer, SCOPE, 1);
        final StatusTableReader reader = new StatusTableReader(buffer, SCOPE, 1);
        volatile boolean isReaderDone;

        Row()
        {
            table.allocate(0, OLD);
            write(1);
        }

        final void write(final int value)
        {
            table.begin(0, value);
            for (final CounterDescriptor column : COLUMNS)
            {
                table.set(0, column, value);
            }
            table.end(0);
        }

        static boolean isIntact(final StatusRow row)
        {
            for (final CounterDescriptor column : COLUMNS)
            {
                if (row.get(column) != row.key())
                {
                    return false;
                }
            }
            return true;
        }
    }

    /** One thread repeatedly reads a status row while another thread updates it. */
    @JCStressTest
    @Outcome(id = "0, 0", expect = Expect.ACCEPTABLE, desc = "consistent and monotonic reads")
    @Outcome(expect = Expect.FORBIDDEN, desc = "torn or stale read")
    @State
    public static class Written extends Row
    {
        @Actor
        public void engine()
        {
            for (int value = 2; !isReaderDone; value++)
            {
                write(value);
            }
        }

        @Actor
        public void reader(final II_Result result)
        {
            long last = 1;
            for (int i = 0; i < TIMES; i++)
            {
                // The reader returns no row if the writer is descheduled during an update.
                for (final StatusRow row : reader.read())
                {
                    result.r1 += isIntact(row) && row.label().equals(OLD) ? 0 : 1;
                    result.r2 += row.key() < last ? 1 : 0;
                    last = row.key();
                }
            }
            isReaderDone = true;
        }
    }

    /** One thread repeatedly reads a status row while another thread reassigns it between two clients. */
    @JCStressTest
    @Outcome(id = "0, 0", expect = Expect.ACCEPTABLE, desc = "the row is free, newly assigned or consistent")
    @Outcome(expect = Expect.FORBIDDEN, desc = "torn read, or values under another client's label")
    @State
    public static class FreedAndTaken extends Row
    {
        @Actor
        public void engine()
        {
            for (int i = 0; !isReaderDone; i++)
            {
                table.free(0);
                table.allocate(0, i % 2 == 0 ? NEW : OLD);
                write(i % 2 == 0 ? 2 : 1);
            }
        }

        @Actor
        public void reader(final II_Result result)
        {
            for (int i = 0; i < TIMES; i++)
            {
                for (final StatusRow row : reader.read())
                {
                    final boolean isOld = row.label().equals(OLD);
                    final long key = isOld ? 1 : 2;
                    result.r1 += isIntact(row) && (row.key() == 0 || row.key() == key) ? 0 : 1;
                    result.r2 += isOld || row.label().equals(NEW) ? 0 : 1;
                }
            }
            isReaderDone = true;
        }
    }

    /** One thread reads a histogram while another thread records two latencies in different buckets. */
    @JCStressTest
    @Outcome(id = "0, 0", expect = Expect.ACCEPTABLE, desc = "nothing recorded yet")
    @Outcome(id = "0, 5", expect = Expect.ACCEPTABLE, desc = "the first maximum is visible before its count")
    @Outcome(id = "0, 99", expect = Expect.ACCEPTABLE, desc = "the second maximum is visible before the counts")
    @Outcome(id = "1, 5", expect = Expect.ACCEPTABLE, desc = "only the first value recorded")
    @Outcome(id = "1, 99", expect = Expect.ACCEPTABLE, desc = "the second maximum is visible with one count")
    @Outcome(id = "2, 99", expect = Expect.ACCEPTABLE, desc = "both values recorded")
    @Outcome(expect = Expect.FORBIDDEN, desc = "count too high, or a counted value exceeds the maximum")
    @State
    public static class Histogram
    {
        private final UnsafeBuffer buffer = Slab.take(LatencyHistogramDescriptor.LENGTH);
        private final LatencyHistogram histogram = StatusWriters.histogram(buffer);

        @Actor
        public void engine()
        {
            histogram.record(5);
            histogram.record(99);
        }

        @Actor
        public void reader(final II_Result result)
        {
            final LatencySnapshot snapshot = LatencySnapshot.read(buffer);
            result.r1 = (int)snapshot.count();
            result.r2 = (int)snapshot.maxUs();
        }
    }
}
