package io.hearsay.perf.defaults;

import org.jspecify.annotations.NullMarked;

import java.util.Arrays;
import java.util.List;

/** The operations that the first node of a {@link ProcessCluster} performs, as a flood or at a fixed rate. */
@NullMarked
enum Workload
{
    FLOOD("flood", 64),
    JSON("json", 0),
    FLOOD_1K("1k", 1_000),
    THREADS("threads", 64),
    TOPICS("topics", 64),
    OPEN_REQUESTS("open-requests", 64),
    FLOOD_64K("64k", 64_000),
    FLOOD_1M("1m", 1_000_000),

    /** The rate is higher than any product reaches, so each request follows the previous response. */
    REQUEST_1M("request-1m", 1_000_000, 10_000, 40),
    REQUEST("request", 64, 100, 40),
    PUT("put", 64, 100, 40),
    ECHO("echo", 64, 10_000, 2_500),
    ONE_WAY("one-way", 64, 10_000, 2_500);

    private final String label;
    private final int length;
    private final int rate;
    private final int sliceCount;

    Workload(final String label, final int length)
    {
        this(label, length, 0, 0);
    }

    Workload(final String label, final int length, final int rate, final int sliceCount)
    {
        this.label = label;
        this.length = length;
        this.rate = rate;
        this.sliceCount = sliceCount;
    }

    static Workload of(final String label)
    {
        return Arrays.stream(values()).filter(workload -> workload.label.equals(label)).findFirst()
            .orElseThrow(() -> new IllegalArgumentException(
                "Unknown workload " + label + ". Use start, idle, counts or one of " + List.of(values()) + "."));
    }

    int length()
    {
        return length;
    }

    boolean isFlood()
    {
        return rate == 0;
    }

    /** Returns the operations per second of a workload that is not a flood. */
    int rate()
    {
        return rate;
    }

    /** Returns the operations in one slice of a workload that is not a flood. */
    int sliceCount()
    {
        return sliceCount;
    }

    /** Returns true if an operation ends at the node that started it. */
    boolean isRoundTrip()
    {
        return this == OPEN_REQUESTS || this == REQUEST_1M || this == REQUEST || this == ECHO;
    }

    @Override
    public String toString()
    {
        return label;
    }
}
