package io.hearsay.perf.rig;

import java.util.Arrays;
import java.util.Locale;

/** The distribution of the send times at a given rate. */
enum Arrivals
{
    /** All publishers send at the same times, at fixed intervals. */
    FIXED,

    /** Each publisher is an independent Poisson process. */
    RANDOM;

    static Arrivals named(final String name)
    {
        return Arrays.stream(values()).filter((arrivals) -> arrivals.name().equalsIgnoreCase(name)).findFirst()
            .orElseThrow(() -> new IllegalArgumentException("Invalid option arrivals=" + name + ". Use one of " +
                Arrays.toString(values()).toLowerCase(Locale.ROOT) + "."));
    }
}
