package io.hearsay.perf;

import java.io.IOException;
import java.util.List;

import io.hearsay.perf.rig.JmhRun;
import io.hearsay.perf.rig.Results;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BenchmarksTest
{
    private static CommandLineOptions commandLine(final String... args) throws CommandLineOptionException
    {
        return new CommandLineOptions(args);
    }

    @Tag("long")
    @Test
    void shouldRunEveryBenchmarkOnce() throws CommandLineOptionException, IOException
    {
        final Results results = new Results();

        assertTrue(JmhRun.run(
            Benchmarks.shortRun(commandLine("-f", "0", "-wi", "0", "-i", "1", "-bm", "ss", "-p", "bodyLength=64")),
            results));

        final String table = results.toString();
        for (final String benchmark : List.of(
            "DutyCycleBenchmark.idle peers=64",
            "ProtectionBenchmark.open algorithm=AES_256_OCB bodyLength=64",
            "ReceivePathBenchmark.batchedAndRelayed peers=64",
            "RingBenchmark.readPublication",
            "SendPathBenchmark.batched"))
        {
            assertTrue(table.contains("| " + benchmark + ' '), table);
        }
    }

    @Test
    void shouldDefaultToShortRun() throws CommandLineOptionException
    {
        assertTrue(Benchmarks.isShort(List.of()));
        assertTrue(Benchmarks.isShort(List.of("short")));
        assertFalse(Benchmarks.isShort(List.of(".*")));

        final Options brief = Benchmarks.shortRun(commandLine("short")).build();
        assertEquals(1, brief.getForkCount().get());
        assertEquals(List.of("64"), List.copyOf(brief.getParameter("peers").get()));
        final Options longer = Benchmarks.shortRun(commandLine("short", "-f", "4", "-p", "peers=8")).build();
        assertEquals(4, longer.getForkCount().get());
        assertEquals(List.of("8"), List.copyOf(longer.getParameter("peers").get()));
    }

    @Test
    void shouldFindRigsByName()
    {
        assertEquals(1, Benchmarks.rigs(List.of("Regression")).size());
        assertEquals(2, Benchmarks.rigs(List.of("HeadToHead", "MemoryRig")).size());
        assertEquals(0, Benchmarks.rigs(List.of("Protection")).size());
    }
}
