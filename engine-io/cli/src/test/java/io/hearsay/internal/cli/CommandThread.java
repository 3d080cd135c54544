package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.concurrent.CompletableFuture;

import org.agrona.CloseHelper;
import picocli.CommandLine;

/** Runs a CLI command on a thread of this JVM. Its standard streams are pipes, as those of a child process are. */
final class CommandThread extends Process
{
    private final Pipe input = Pipe.open();
    private final Pipe output = Pipe.open();
    private final Pipe errors = Pipe.open();
    private final CompletableFuture<Thread> shutdownHook = new CompletableFuture<>();
    private final Thread thread;
    private volatile int exitCode = -1;

    CommandThread(final String... args) throws IOException
    {
        thread = new Thread(() -> run(args), "command-" + args[0]);
        thread.setDaemon(true);
        thread.start();
    }

    private void run(final String[] args)
    {
        final StandardOutput out = new StandardOutput(Channels.newOutputStream(output.sink()));
        final CommandLine commandLine = HearsayCommand.commandLine(new ProcessContext(
            () -> Channels.newInputStream(input.source()), out, () -> false, shutdownHook::complete), args);
        commandLine.setOut(new LineFeedWriter(out));
        commandLine.setErr(new LineFeedWriter(Channels.newOutputStream(errors.sink())));
        try
        {
            final int code = commandLine.execute(args);
            commandLine.getOut().flush();
            exitCode = out.exitCode(commandLine.getErr(), code);
        }
        finally
        {
            CloseHelper.closeAll(output.sink(), errors.sink(), input.source());
        }
    }

    @Override
    public OutputStream getOutputStream()
    {
        return Channels.newOutputStream(input.sink());
    }

    @Override
    public InputStream getInputStream()
    {
        return Channels.newInputStream(output.source());
    }

    @Override
    public InputStream getErrorStream()
    {
        return Channels.newInputStream(errors.source());
    }

    @Override
    public int waitFor() throws InterruptedException
    {
        thread.join();
        return exitCode;
    }

    @Override
    public int exitValue()
    {
        if (thread.isAlive())
        {
            throw new IllegalThreadStateException("The command is still running.");
        }
        return exitCode;
    }

    /** Starts the shutdown hook, as SIGTERM does. Unlike a process, the command then returns its own exit code. */
    @Override
    public void destroy()
    {
        shutdownHook.thenAccept(hook ->
        {
            if (hook.getState() == Thread.State.NEW)
            {
                hook.start();
            }
        });
    }

    /** Also closes the pipes, because a thread cannot be killed. */
    @Override
    public Process destroyForcibly()
    {
        destroy();
        CloseHelper.closeAll(input.sink(), output.source(), errors.source());
        return this;
    }
}
