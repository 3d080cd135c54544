package io.hearsay.perf.rig;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.LoadSpec;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;

/** Runs the engines to which a {@link LoadChild} attaches, and accepts only its <code>rest</code> commands. */
final class EngineChild
{
    private EngineChild()
    {
    }

    /** Runs until standard input closes. The arguments are the load and a directory, which the parent deletes. */
    public static void main(final String[] args) throws IOException
    {
        final LoadSpec spec = TextCodec.decode(LoadSpec.class, args[0]);
        final List<Agent> engines =
            Baselines.startEngines(spec, Path.of(args[1])).stream().map(AgentInvoker::agent).toList();
        try (DutyThreads threads = new DutyThreads(List.of(engines), spec.idleMode()))
        {
            ChildJvm.serve((request) ->
            {
                threads.rethrowFailure();
                threads.rest(request.equals("rest 1"));
                return "";
            });
        }
        System.exit(0);
    }
}
