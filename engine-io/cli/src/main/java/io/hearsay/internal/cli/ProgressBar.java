package io.hearsay.internal.cli;

import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

import io.hearsay.FileTransfer;
import org.jspecify.annotations.NullMarked;

/** Shows the slowest transfer of a file on one line of a terminal, and erases that line at the end. */
@NullMarked
final class ProgressBar implements AutoCloseable
{
    private static final int WIDTH = 24;
    private static final int MAX_NAME_LENGTH = 20;
    private static final String ERASE_LINE = "\r\u001b[K";

    private final PrintWriter out;
    private final boolean isEnabled;

    ProgressBar(final PrintWriter out, final boolean isEnabled)
    {
        this.out = out;
        this.isEnabled = isEnabled;
    }

    void show(final List<FileTransfer> transfers)
    {
        transfers.stream().min(Comparator.comparingLong(FileTransfer::receivedLength)).ifPresent(slowest ->
        {
            final long length = slowest.file().length();
            final double share = Math.clamp(slowest.receivedLength() / (double)Math.max(1, length), 0, 1);
            final int filled = (int)(share * WIDTH);
            print(String.format(Locale.ROOT, "[%s%s] %3d%% of %,.1f MB on %." + MAX_NAME_LENGTH + "s",
                "#".repeat(filled), " ".repeat(WIDTH - filled), (int)(100 * share), length / 1e6,
                SafeText.line(slowest.member().name())));
        });
    }

    private void print(final String text)
    {
        if (isEnabled)
        {
            out.print(ERASE_LINE + text);
            out.flush();
        }
    }

    @Override
    public void close()
    {
        print("");
    }
}
