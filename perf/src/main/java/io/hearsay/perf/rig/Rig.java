package io.hearsay.perf.rig;

import java.io.IOException;
import java.io.PrintStream;

/**
 * A benchmark that JMH cannot run, because it uses several threads, several processes or virtual time. Like JMH
 * benchmarks, rigs are selected by class name.
 */
public interface Rig
{
    /** Runs the benchmark, adds its measurements to the results, and prints progress to {@code out}. */
    void run(RigOptions options, Results results, PrintStream out) throws IOException;
}
