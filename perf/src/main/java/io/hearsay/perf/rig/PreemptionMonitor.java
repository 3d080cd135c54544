package io.hearsay.perf.rig;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import org.agrona.concurrent.NanoClock;

/**
 * Records the windows of 3 ms in which Linux preempted one thread. The evidence is the kernel's count of involuntary
 * context switches, so a duty cycle that is slow or blocks is not a preemption. Interrupts and the time that a
 * hypervisor takes are not detected. The monitored thread calls {@link #poll}, which does not allocate.
 */
final class PreemptionMonitor
{
    static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(3);

    private static final int CAPACITY = 1 << 10;

    private final long[] bounds = new long[2 * CAPACITY];
    private final NanoClock clock;
    private volatile long count;
    private long startNs;

    /** Tests for a preemption. */
    interface Source
    {
        /** Returns true if the calling thread was preempted since the previous call. */
        boolean wasPreempted() throws IOException;
    }

    PreemptionMonitor(final NanoClock clock)
    {
        this.clock = clock;
        startNs = clock.nanoTime();
    }

    /** Ends the current window if it has lasted for 3 ms. */
    void poll(final Source source) throws IOException
    {
        final long nowNs = clock.nanoTime();
        if (nowNs - startNs >= WINDOW_NS)
        {
            if (source.wasPreempted())
            {
                final int index = (int)(count % CAPACITY);
                bounds[2 * index] = startNs;
                bounds[2 * index + 1] = clock.nanoTime(); // The preemption may have interrupted this method.
                count++;
            }
            startNs = nowNs;
        }
    }

    /** Returns the start and end of each preempted window that ended after a time, up to 1,023. Thread-safe. */
    long[] windowsSince(final long sinceNs)
    {
        final LongStream.Builder windows = LongStream.builder();
        final long end = count;
        for (long i = Math.max(0, end - CAPACITY + 1); i < end; i++)
        {
            final int index = (int)(i % CAPACITY);
            if (bounds[2 * index + 1] - sinceNs > 0)
            {
                windows.add(bounds[2 * index]).add(bounds[2 * index + 1]);
            }
        }
        return windows.build().toArray();
    }

    /** Reads the scheduler statistics of the thread that creates it. */
    static final class Kernel implements Source, AutoCloseable
    {
        private static final Path THREAD = Path.of("/proc/thread-self");
        private static final byte[] BEFORE_WAIT_TIME = {' '};
        private static final byte[] BEFORE_SWITCHES =
            "nonvoluntary_ctxt_switches:\t".getBytes(StandardCharsets.US_ASCII);

        private final byte[] text = new byte[8_192];
        private final RandomAccessFile schedstat = new RandomAccessFile(THREAD.resolve("schedstat").toFile(), "r");
        private final RandomAccessFile status = new RandomAccessFile(THREAD.resolve("status").toFile(), "r");
        private long waitNs;
        private long switches;

        Kernel() throws IOException
        {
        }

        static boolean isAvailable()
        {
            return Files.exists(THREAD.resolve("schedstat"));
        }

        @Override
        public boolean wasPreempted() throws IOException
        {
            // The status file is slow to read. Its count cannot change unless the thread has waited in a run queue.
            final long previousWaitNs = waitNs;
            waitNs = read(schedstat, BEFORE_WAIT_TIME);
            if (waitNs == previousWaitNs)
            {
                return false;
            }

            final long previousSwitches = switches;
            switches = read(status, BEFORE_SWITCHES);
            return switches != previousSwitches;
        }

        private long read(final RandomAccessFile file, final byte[] prefix) throws IOException
        {
            file.seek(0);
            return numberAfter(prefix, text, file.read(text));
        }

        /** Returns the decimal number after the first occurrence of a prefix, or 0 if there is none. */
        static long numberAfter(final byte[] prefix, final byte[] text, final int length)
        {
            int i = prefix.length;
            while (i < length && (text[i - 1] != prefix[prefix.length - 1] ||
                !Arrays.equals(text, i - prefix.length, i, prefix, 0, prefix.length)))
            {
                i++;
            }
            long number = 0;
            for (; i < length && text[i] >= '0' && text[i] <= '9'; i++)
            {
                number = 10 * number + text[i] - '0';
            }
            return number;
        }

        @Override
        public void close() throws IOException
        {
            schedstat.close();
            status.close();
        }
    }
}
