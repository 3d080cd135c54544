package io.hearsay.internal.cli;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.Charset;
import java.util.Locale;

import org.agrona.CloseHelper;

/** Standard output that remembers why a write failed: a reader that left is no failure, a full disk is one. */
final class StandardOutput extends OutputStream
{
    static final StandardOutput OF_PROCESS =
        new StandardOutput(Channels.newOutputStream(new FileOutputStream(FileDescriptor.out).getChannel()));

    private final OutputStream out;
    private IOException failure;

    StandardOutput(final OutputStream out)
    {
        this.out = out;
    }

    /** A buffered stream to this output, in the encoding of the terminal. */
    PrintStream buffered()
    {
        // JDK 17 does not know the property: its default is the terminal's encoding already.
        final String charset = System.getProperty("stdout.encoding", Charset.defaultCharset().name());
        return new PrintStream(new BufferedOutputStream(this), false, Charset.forName(charset));
    }

    /** Exit code of a command that wrote here: its own, or 1 if output was lost that somebody wanted. */
    int exitCode(final PrintWriter err, final int code)
    {
        if (failure == null || isReaderGone() || code != 0)
        {
            return code;
        }

        Terminal.report(err, "standard output cannot be written: " + failure.getMessage());
        return 1;
    }

    private boolean isReaderGone()
    {
        return failure instanceof ClosedChannelException ||
            String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT).contains("pipe");
    }

    /** Fail a write that is blocked because nobody reads, and all later ones. Any thread. */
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
            failure = failure == null ? ex : failure;
            throw ex;
        }
    }
}
