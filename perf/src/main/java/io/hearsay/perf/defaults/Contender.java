package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.Builds;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A system in a comparison, with the JVM flags that select its build. */
record Contender(String label, String system, List<String> flags)
{
    /** Returns the systems, followed by the system <code>hearsay</code> of each baseline. */
    static List<Contender> of(final List<String> systems, final Builds builds)
    {
        final List<Contender> contenders = new ArrayList<>();
        systems.forEach(system -> contenders.add(new Contender(system, system, List.of())));
        builds.baselines().forEach(build -> contenders.add(new Contender(build.label(), "hearsay", build.flags())));
        return contenders;
    }

    Contender with(final String... moreFlags)
    {
        return new Contender(label, system, Stream.concat(flags.stream(), Stream.of(moreFlags)).toList());
    }

    Contender labeled(final String newLabel)
    {
        return new Contender(newLabel, system, flags);
    }

    /** Starts a number of nodes that subscribe to nothing. */
    ProcessCluster start(final int nodeCount) throws IOException
    {
        return new ProcessCluster(system, flags, List.of(), nodeCount, false);
    }

    ProcessCluster start() throws IOException
    {
        return new ProcessCluster(system, flags);
    }
}
