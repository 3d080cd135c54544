package io.hearsay.internal.node.counter;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The totals of one set of counters in one window of time. COORDINATION-FORMAT.md specifies the keys of its pages.
 * The {@link Ledger}'s lock guards a window, except for {@link #find} and {@link #isDiscarded}.
 */
@NullMarked
final class Window
{
    private static final Pattern ENTRY_KEY =
        Pattern.compile("[0-9a-f]{16}/\\d{1,18}/(\\d{1,18})/(\\d{1,9})/(.+)", Pattern.DOTALL);

    final Id id;
    private final String writerId;
    private final Map<String, Tally> tallies = new ConcurrentHashMap<>();
    private final List<Page> ownPages = new ArrayList<>();
    private final Map<String, OtherPage> otherPages = new HashMap<>();
    private long storedLength;
    private long unwrittenLength;
    private volatile boolean isDiscarded;

    /** Identifies a window on all nodes. */
    record Id(String name, long lengthMs, long endMs)
    {
        static Id at(final String name, final long lengthMs, final long timeMs)
        {
            return new Id(name, lengthMs, timeMs - Math.floorMod(timeMs, lengthMs) + lengthMs);
        }

        /** Returns the window of a table entry, or null if the key is malformed. */
        static @Nullable Id ofEntry(final String entryKey)
        {
            final Matcher match = ENTRY_KEY.matcher(entryKey);
            if (!match.matches())
            {
                return null;
            }

            final Id id = new Id(match.group(3), Long.parseLong(match.group(2)), Long.parseLong(match.group(1)));
            return isValidLength(id.lengthMs) && id.endMs % id.lengthMs == 0 ? id : null;
        }

        boolean contains(final long timeMs)
        {
            return timeMs < endMs && timeMs >= endMs - lengthMs;
        }
    }

    /** The shares of another process that the totals include, their tallies, and the length of their entry. */
    private record OtherPage(long[] shares, Tally[] tallies, int storedLength)
    {
        static final OtherPage NONE = new OtherPage(new long[0], new Tally[0], 0);
    }

    /** The writer ID is new for each instance, so that a clock that returns to a window cannot overwrite its pages. */
    Window(final Id id, final long writerId)
    {
        this.id = id;
        this.writerId = HexFormat.of().toHexDigits(writerId);
    }

    static boolean isValidLength(final long lengthMs)
    {
        return lengthMs >= TimeUnit.SECONDS.toMillis(1) && lengthMs <= TimeUnit.DAYS.toMillis(1);
    }

    @Nullable Tally find(final String key)
    {
        return tallies.get(key);
    }

    /** Returns the bytes that the pages of all processes need in the store. */
    long storedLength()
    {
        return storedLength;
    }

    /** Returns the part of {@link #storedLength()} that this process has yet to write. */
    long unwrittenLength()
    {
        return unwrittenLength;
    }

    void account(final int storedChange, final int unwrittenChange)
    {
        storedLength += storedChange;
        unwrittenLength += unwrittenChange;
    }

    List<Page> ownPages()
    {
        return ownPages;
    }

    /** Gives a key a place in one of this process's pages. */
    Tally admit(final String key, final byte[] encodedKey)
    {
        if (ownPages.isEmpty() || !ownPages.getLast().hasSpaceFor(encodedKey))
        {
            final String entryKey =
                writerId + "/" + ownPages.size() + "/" + id.endMs + "/" + id.lengthMs + "/" + id.name;
            ownPages.add(new Page(this, entryKey));
        }

        final Tally tally = tallyOf(key);
        ownPages.getLast().append(encodedKey, tally);
        return tally;
    }

    /** Replaces the shares that an earlier version of another process's page has contributed. */
    void merge(final String entryKey, final byte[] value)
    {
        if (entryKey.startsWith(writerId))
        {
            return;
        }

        final OtherPage previous = otherPages.getOrDefault(entryKey, OtherPage.NONE);
        final List<Page.Share> records = Page.decode(value);
        if (!hasAllKeys(records, previous))
        {
            return; // After a restart of its engine, a node can see an older version again.
        }

        final OtherPage page = new OtherPage(
            new long[records.size()], new Tally[records.size()], Page.storedLength(entryKey, value.length));
        for (int i = 0; i < records.size(); i++)
        {
            page.shares[i] = records.get(i).value();
            final boolean isKnown = i < previous.shares.length;
            page.tallies[i] = isKnown ? previous.tallies[i] : tallyOf(records.get(i).key());
            page.tallies[i].onOtherShareChanged(isKnown ? previous.shares[i] : 0, page.shares[i]);
        }
        otherPages.put(entryKey, page);
        storedLength += page.storedLength - previous.storedLength;
    }

    /** A version that replaced keys would add tallies without counting toward the limit. */
    private boolean hasAllKeys(final List<Page.Share> records, final OtherPage previous)
    {
        for (int i = 0; i < previous.tallies.length; i++)
        {
            if (i == records.size() || find(records.get(i).key()) != previous.tallies[i])
            {
                return false;
            }
        }
        return true;
    }

    /** Releases the memory of a window that has ended, to which an idle {@link NodeCounters} may still refer. */
    void discard()
    {
        isDiscarded = true;
        tallies.clear();
        ownPages.clear();
        otherPages.clear();
    }

    boolean isDiscarded()
    {
        return isDiscarded;
    }

    private Tally tallyOf(final String key)
    {
        return tallies.computeIfAbsent(key, ignore -> new Tally());
    }
}
