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
    VIRTUAL_THREADS("virtual-threads", 64),
    TOPICS("topics", 64),
    OPEN_REQUESTS("open-requests", 64),
    OPEN_RECEIPTS("open-receipts", 64),
    UNSUBSCRIBED("unsubscribed", 1_000),
    FLOOD_64K("64k", 64_000),
    FLOOD_1M("1m", 1_000_000),
    FLOOD_16M("16m", 16_000_000),

    /** The rate is higher than any product reaches, so each operation follows the end of the previous one. */
    REQUEST_1M("request-1m", 1_000_000, 10_000, 40),
    RECEIPT("receipt", 64, 1_000_000, 1_000),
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

    /** Returns true if the result of a flood is the time per message instead of a rate. */
    boolean isLarge()
    {
        return length >= FLOOD_64K.length;
    }

    /** Returns the duration of a flood's slice, which must deliver some dozen messages. */
    int floodMs()
    {
        return this == FLOOD_16M ? 1_500 : 300;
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
        return switch (this)
        {
            case OPEN_REQUESTS, OPEN_RECEIPTS, UNSUBSCRIBED, REQUEST_1M, RECEIPT, REQUEST, ECHO -> true;
            default -> false;
        };
    }

    @Override
    public String toString()
    {
        return label;
    }
}
