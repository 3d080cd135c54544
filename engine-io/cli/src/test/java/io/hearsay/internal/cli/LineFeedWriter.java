package io.hearsay.internal.cli;

import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/** Ends and flushes each line with a line feed, so that the expected output is the same on every system. */
final class LineFeedWriter extends PrintWriter
{
    LineFeedWriter(final Writer out)
    {
        super(out, true);
    }

    LineFeedWriter(final OutputStream out)
    {
        super(out, true, StandardCharsets.UTF_8);
    }

    @Override
    public void println()
    {
        write('\n');
        flush();
    }
}
