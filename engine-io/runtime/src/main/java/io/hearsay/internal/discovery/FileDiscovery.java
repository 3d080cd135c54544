package io.hearsay.internal.discovery;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.shm.FileFailure;
import org.agrona.ErrorHandler;
import org.jspecify.annotations.Nullable;

/**
 * Discovers seeds from a UTF-8 text file that is reread every second. Each entry is a {@linkplain Discoveries#seed
 * seed}, and entries are separated by line breaks or commas. A <code>#</code> starts a comment. Each lookup reports
 * invalid entries as one failure. While the file is unreadable or too large, its previous contents remain in use.
 * Lookups are synchronized and may block.
 */
final class FileDiscovery implements AddressSource
{
    /** Maximum length of the discovery file in bytes. */
    static final int MAX_LENGTH = 1 << 24;

    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final long REFRESH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_SHOWN = 100;

    private final Path path;
    private final HostNames names;
    /** The contents at the latest successful read, or null before the first. */
    private byte[] content;
    private List<String> rawAddresses = List.of();
    /** The number of invalid entries. A file that has never been read counts as one. */
    private int unknownCount = 1;
    private @Nullable Warning invalidEntries;

    FileDiscovery(final Path path, final NameLookup lookup)
    {
        this.path = Objects.requireNonNull(path, "path");
        names = new HostNames(lookup);
    }

    /** Creates a discovery source that reads peer addresses from a file. The file does not have to exist yet. */
    static FileDiscovery of(final Path path)
    {
        return new FileDiscovery(path, SystemResolver.INSTANCE);
    }

    @Override
    public SeedList lookUp(final ErrorHandler errorHandler)
    {
        return lookUp(errorHandler, partial -> {});
    }

    @Override
    public synchronized SeedList lookUp(final ErrorHandler errorHandler, final Consumer<SeedList> partialResults)
    {
        boolean isCurrent = true;
        try
        {
            final byte[] next = read();
            if (!Arrays.equals(content, next))
            {
                content = next;
                parse(new String(next, StandardCharsets.UTF_8));
            }
            if (invalidEntries != null)
            {
                errorHandler.onError(invalidEntries);
            }
        }
        catch (final IOException ex)
        {
            isCurrent = false;
            errorHandler.onError(
                new IOException(
                    path + " cannot be read, so discovery keeps the previous addresses: " + FileFailure.describe(ex),
                    ex));
        }

        return names.resolve(rawAddresses, unknownCount, isCurrent, errorHandler, partialResults);
    }

    @Override
    public long refreshIntervalNs()
    {
        return REFRESH_INTERVAL_NS;
    }

    private byte[] read() throws IOException
    {
        try (InputStream in = Files.newInputStream(path))
        {
            final byte[] bytes = in.readNBytes(MAX_LENGTH + 1);
            if (bytes.length > MAX_LENGTH)
            {
                throw new IOException(path + " is longer than " + MAX_LENGTH + " bytes. Shorten the discovery file.");
            }
            return bytes;
        }
    }

    private void parse(final String text)
    {
        final List<String> found = new ArrayList<>();
        int number = 0;
        int invalidCount = 0;
        int firstInvalidNumber = 0;
        String firstInvalid = "";
        final int start = !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? 1 : 0;
        for (final String line : text.substring(start).split("\\R", -1))
        {
            number++;
            final int comment = line.indexOf('#');
            final int earlierInvalidCount = invalidCount;
            for (final String entry : (comment < 0 ? line : line.substring(0, comment)).split(","))
            {
                final String rawAddress = entry.strip();
                final String seed = Discoveries.seed(rawAddress);
                // After an invalid entry, a word without a port is more likely part of a remark than a host name.
                if (seed != null && (seed.equals(rawAddress) || invalidCount == earlierInvalidCount))
                {
                    found.add(seed);
                }
                else if (!rawAddress.isEmpty() && invalidCount++ == 0)
                {
                    firstInvalidNumber = number;
                    firstInvalid = rawAddress;
                }
            }
        }

        rawAddresses = found;
        unknownCount = invalidCount;
        invalidEntries = invalidCount == 0 ? null : describeInvalid(firstInvalidNumber, firstInvalid, invalidCount);
    }

    /** Shows the entry only in the log, because the wrong file can contain secrets. */
    private Warning describeInvalid(final int lineNumber, final String entry, final int count)
    {
        final String total = count == 1 ? "" : " (" + count + " invalid entries in total)";
        return new Warning(Warning.Code.DISCOVERY_FAILED, path + ":" + lineNumber + " has an entry that is skipped " +
            "because it is not a valid host or host:port address" + total + ". Save the file as UTF-8, separate the " +
            "addresses with line breaks or commas, and start comments with #.")
            .withDetail("It is: " + entry.substring(0, Math.min(MAX_SHOWN, entry.length()))).about(toString());
    }

    @Override
    public String toString()
    {
        return "file:" + path;
    }
}
