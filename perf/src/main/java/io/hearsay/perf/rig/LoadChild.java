package io.hearsay.perf.rig;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.hearsay.perf.baselines.LoadSpec;

/**
 * The main class of a child process that runs a {@link LoadDriver}. It accepts these commands:
 * <ul>
 * <li><code>start</code> starts the nodes and waits for their peers;</li>
 * <li><code>prepare MEASUREMENT RATE</code> resets the counters;</li>
 * <li><code>publish START_NS DURATION_NS ARRIVALS SEED</code> returns the message count of each publisher;</li>
 * <li><code>drain TIMEOUT_NS OFFERED...</code> waits for the given message count from each publisher;</li>
 * <li><code>report OFFERED...</code> returns the {@link LoadResult};</li>
 * <li><code>samples</code> returns the scheduled times and latencies;</li>
 * <li>the commands of {@link EngineChild}.</li>
 * </ul>
 */
final class LoadChild implements AutoCloseable
{
    private final LoadSpec spec;
    private final Path engineDirectory;
    private LoadDriver driver;

    private LoadChild(final LoadSpec spec, final Path engineDirectory)
    {
        this.spec = spec;
        this.engineDirectory = engineDirectory;
    }

    /** Executes commands from the parent process until standard input closes. */
    public static void main(final String[] args) throws IOException
    {
        try (LoadChild child = new LoadChild(TextCodec.decode(LoadSpec.class, args[0]), Path.of(args[1])))
        {
            ChildJvm.serve(child::execute);
        }
        // Exit explicitly, because some benchmarked libraries leave non-daemon threads running.
        System.exit(0);
    }

    private String execute(final String request)
    {
        final String[] words = request.split(" ");
        final long[] numbers = Stream.of(words).skip(1).mapToLong(Long::parseLong).toArray();
        switch (words[0])
        {
            case "start" -> driver = new LoadDriver(spec, engineDirectory);
            case "prepare" -> driver.prepare((int)numbers[0], (int)numbers[1]);
            case "publish" ->
            {
                return join(
                    driver.publish(numbers[0], numbers[1], Arrivals.values()[(int)numbers[2]], (int)numbers[3]));
            }
            case "drain" -> driver.drain(numbers[0], Arrays.copyOfRange(numbers, 1, numbers.length));
            case "report" ->
            {
                return TextCodec.encode(driver.result(numbers));
            }
            case "samples" ->
            {
                return TextCodec.encode(driver.samples());
            }
            default ->
            {
                return EngineChild.execute(request, driver.threads());
            }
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
        if (driver != null)
        {
            driver.close();
        }
    }
}
