package io.hearsay.perf.link;

import java.util.Arrays;
import java.util.Locale;

/**
 * The protocols that the benchmarks compare.
 */
enum Protocol
{
    HEARSAY, HEARSAY_MAX_LAG, TCP, AERON, AERON_MIN, AERON_MAX, JGROUPS;

    /** Returns the protocol with a label such as <code>aeron-min</code>. */
    static Protocol named(final String label)
    {
        return Arrays.stream(values()).filter((protocol) -> protocol.label().equals(label)).findFirst()
            .orElseThrow(() -> new IllegalArgumentException(
                "Unknown system " + label + ". Use one of " + Arrays.stream(values()).map(Protocol::label).toList()));
    }

    String label()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
