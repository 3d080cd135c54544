package io.hearsay.internal.cli;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.dump.DatagramDump;
import io.hearsay.internal.dump.LogDump;
import io.hearsay.internal.shm.InvalidFileException;
import io.hearsay.internal.status.EngineHeadline;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.LogSnapshot;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a captured datagram, or the message log of an engine, byte by byte. */
@Command(
    name = "dump",
    mixinStandardHelpOptions = true,
    description = {
        "Print a captured datagram or an engine's message log, field by field.",
        "The engine may be running or dead.",
        "The file holds the UDP payload, in binary or as hexadecimal digits, with or without blanks.",
        "The body is decoded if it is not encrypted. Exit code 1 if the datagram is malformed.",
        "Examples: echo 0100000000... | hearsay dump -, or hearsay dump --log --count 3"})
final class DumpCommand implements Callable<Integer>
{
    private static final String STANDARD_INPUT = "-";
    private static final int DEFAULT_COUNT = 10;

    /** The longest datagram as digits with blanks. */
    private static final int MAX_FILE_LENGTH = 8 * PacketFlyweight.MAX_PACKET_LENGTH;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "FILE", arity = "0..1", description = "the file, - for standard input")
    private String file;

    @Option(names = "--log", description = "print the message log of an engine")
    private boolean isLog;

    @Option(names = "--count", paramLabel = "N", description = "the newest N records of the log, default: 10")
    private Integer count;

    @Mixin
    private EngineTarget target;

    @Override
    public Integer call() throws IOException
    {
        final boolean isLogNamed = count != null || target.isGiven();
        if (isLog == (file != null) || isLogNamed && !isLog || count != null && count < 1)
        {
            throw new ParameterException(
                spec.commandLine(), "give a FILE, or --log with any of --count N (1 or more), --dir and --node");
        }

        return isLog ? dumpLog() : dumpDatagram();
    }

    private int dumpLog() throws IOException
    {
        final Path chosen = target.deadOrAlive();
        final LogSnapshot snapshot = snapshot(chosen);
        final PrintWriter out = spec.commandLine().getOut();
        out.println(headline(chosen));
        out.println();
        out.print(LogDump.text(snapshot));
        out.flush();
        return 0;
    }

    private LogSnapshot snapshot(final Path path) throws IOException
    {
        try
        {
            return LogSnapshot.read(path, count == null ? DEFAULT_COUNT : count);
        }
        catch (final NoSuchFileException ex)
        {
            throw EngineChoice.noEngineIn(path, ex);
        }
    }

    private static String headline(final Path path) throws IOException
    {
        try (EngineStatus status = EngineStatus.open(path))
        {
            return EngineHeadline.of(status, System.currentTimeMillis()).text();
        }
        catch (final NoSuchFileException | InvalidFileException ignore)
        {
            // The log is worth reading all the same.
            return "the engine of this log is unknown";
        }
    }

    private int dumpDatagram() throws IOException
    {
        final DatagramDump dump = DatagramDump.of(content());
        final PrintWriter out = spec.commandLine().getOut();
        out.print(dump.text());
        out.flush();
        if (dump.violation() != null)
        {
            throw new IllegalStateException("the datagram is malformed at " + dump.violation());
        }

        return 0;
    }

    private byte[] content() throws IOException
    {
        try (InputStream in = STANDARD_INPUT.equals(file) ? System.in : new FileInputStream(file))
        {
            final byte[] content = in.readNBytes(MAX_FILE_LENGTH + 1);
            if (content.length > MAX_FILE_LENGTH)
            {
                throw new IOException(file + " has more than " + MAX_FILE_LENGTH + " bytes: no single datagram has");
            }

            return content;
        }
    }
}
