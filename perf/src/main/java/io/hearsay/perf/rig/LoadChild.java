package io.hearsay.perf.rig;

import java.io.IOException;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.ProcessLayout;

/**
 * Main class of a child process that has the nodes of a {@link LoadDriver}. It answers
 * <ul>
 * <li><code>start</code> once its nodes know all others; all processes are to be asked at the same time,</li>
 * <li><code>prepare MEASUREMENT RATE</code>,</li>
 * <li><code>publish START_NS DURATION_NS</code> with the messages that each publisher here offered,</li>
 * <li><code>settle PATIENCE_NS OFFERED …</code>, with a count for every publisher of the cluster,</li>
 * <li><code>tell OFFERED …</code> with its {@link LoadResult}.</li>
 * </ul>
 */
final class LoadChild implements AutoCloseable
{
    private final LoadSpec spec;
    private final ProcessLayout site;
    private LoadDriver crew;

    private LoadChild(final LoadSpec spec, final ProcessLayout site)
    {
        this.spec = spec;
        this.site = site;
    }

    /** Run until the standard input ends. */
    public static void main(final String[] args) throws IOException
    {
        try (LoadChild child =
            new LoadChild(TextCodec.unpack(LoadSpec.class, args[0]), TextCodec.unpack(ProcessLayout.class, args[1])))
        {
            ChildJvm.serve(child::answer);
        }
        // Threads of some systems would keep the process alive.
        System.exit(0);
    }

    private String answer(final String question)
    {
        final String[] words = question.split(" ");
        final long[] numbers = Stream.of(words).skip(1).mapToLong(Long::parseLong).toArray();
        switch (words[0])
        {
            case "start" -> crew = new LoadDriver(spec, site);
            case "prepare" -> crew.prepare((int)numbers[0], (int)numbers[1]);
            case "publish" ->
            {
                return join(crew.publish(numbers[0], numbers[1]));
            }
            case "settle" -> crew.settle(numbers[0], Arrays.copyOfRange(numbers, 1, numbers.length));
            case "tell" ->
            {
                return TextCodec.pack(crew.figures(numbers));
            }
            default -> throw new IllegalArgumentException("unknown question: " + question);
        }

        return "";
    }

    static String join(final long... numbers)
    {
        return LongStream.of(numbers).mapToObj(Long::toString).collect(Collectors.joining(" "));
    }

    @Override
    public void close()
    {
        if (crew != null)
        {
            crew.close();
        }
    }
}
