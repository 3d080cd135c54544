package io.hearsay.internal.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import picocli.CommandLine.Model.CommandSpec;

/**
 * The standard streams and signals of a command. Tests replace them to run several commands in one JVM.
 *
 * @param input opens standard input.
 * @param output standard output.
 * @param isTerminal tests whether standard output is a terminal.
 * @param shutdownHooks registers a thread that starts on SIGINT or SIGTERM.
 */
record ProcessContext(
    Supplier<InputStream> input, StandardOutput output, BooleanSupplier isTerminal, Consumer<Thread> shutdownHooks)
{
    static final ProcessContext REAL = new ProcessContext(
        StandardInput::open,
        new StandardOutput(Channels.newOutputStream(new FileOutputStream(FileDescriptor.out).getChannel())),
        Terminal::isStandardOutput,
        Runtime.getRuntime()::addShutdownHook);

    /** Returns the context that the top-level command supplies to a subcommand. */
    static ProcessContext of(final CommandSpec spec)
    {
        return ((Owner)spec.root().userObject()).process();
    }

    /** The top-level command. */
    interface Owner
    {
        ProcessContext process();
    }
}
