package io.hearsay.perf.rig;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.LoadSpec;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;

/**
 * Runs the engines to which a {@link LoadChild} attaches. Both processes accept these commands:
 * <ul>
 * <li><code>rest 1</code> and <code>rest 0</code> call {@link DutyThreads#rest};</li>
 * <li><code>preempted SINCE_NS</code> returns {@link DutyThreads#preemptedWindows};</li>
 * <li><code>compiled</code> returns {@link Compilers#compiledMs()}.</li>
 * </ul>
 */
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
            ChildJvm.serve((request) -> execute(request, threads));
        }
        System.exit(0);
    }

    static String execute(final String request, final DutyThreads threads)
    {
        threads.rethrowFailure();
        final String[] words = request.split(" ");
        return switch (words[0])
        {
            case "rest" ->
            {
                threads.rest(words[1].equals("1"));
                yield "";
            }
            case "preempted" -> LoadChild.join(threads.preemptedWindows(Long.parseLong(words[1])));
            case "compiled" -> Long.toString(Compilers.compiledMs());
            default -> throw new IllegalArgumentException("Unknown command from the parent process: " + request);
        };
    }
}
