package io.hearsay.internal.cli;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

import org.agrona.CloseHelper;

/**
 * Wraps standard output and records the first write failure. A broken pipe ends a command normally, but other failures,
 * such as a full disk, cause a nonzero exit code.
 */
final class StandardOutput extends OutputStream
{
    private final OutputStream out;
    private IOException failure;

    StandardOutput(final OutputStream out)
    {
        this.out = out;
    }

    /** Returns a buffered stream that encodes text as UTF-8 in every locale. */
    PrintStream buffered()
    {
        return new PrintStream(new BufferedOutputStream(this), false, StandardCharsets.UTF_8);
    }

    /**
     * Returns the exit code for the process. If the command succeeded but writing to standard output failed, the exit
     * code becomes 1. A broken pipe does not count as a failure.
     */
    int exitCode(final PrintWriter err, final int code)
    {
        if (failure == null || isBrokenPipe() || code != 0)
        {
            return code;
        }

        Terminal.report(err, "Cannot write to standard output: " + failure.getMessage());
        return 1;
    }

    private boolean isBrokenPipe()
    {
        return failure instanceof ClosedChannelException ||
            String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT).contains("pipe");
    }

    /**
     * Closes the output stream, which aborts any blocked write and causes later writes to fail. Any thread may call
     * this method.
     */
    @Override
    public void close()
    {
        CloseHelper.quietClose(out);
    }

    @Override
    public void write(final int value) throws IOException
    {
        write(new byte[]{(byte)value}, 0, 1);
    }

    @Override
    public void write(final byte[] bytes, final int offset, final int length) throws IOException
    {
        try
        {
            out.write(bytes, offset, length);
        }
        catch (final IOException ex)
        {
            if (failure == null)
            {
                failure = ex;
            }
            throw ex;
        }
    }
}
