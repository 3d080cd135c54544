package io.hearsay.internal.core.table;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.hearsay.internal.core.table.EntryOwners.Owner;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps ephemeral entries while those of other clients or members replace them, so that they can take over when the
 * other owner has gone. An entry is kept for as long as its key
 * {@linkplain EntryFlyweight#keepsOwners keeps its owners}, and counts toward the capacity like a stored value.
 */
final class DisplacedEntries
{
    /**
     * The pause before this node overrides a write that arrived while its writer seemed absent. It starts again for as
     * long as other members may reach that writer, because the two would otherwise override each other continuously.
     */
    static final long PAUSE_US = 3_000_000;

    /** A chain has at most one entry per key and owner, and starts with the most recently displaced entry. */
    private final Int2ObjectHashMap<Entry> chains = new Int2ObjectHashMap<>();
    private final UnsafeBuffer view = new UnsafeBuffer();
    private final long seed;
    private final Consumer<Entry> onChange;
    private long length;

    /** An entry, and the earliest table time at which it may be written again. */
    static final class Entry
    {
        final Owner owner;
        final byte[] bytes;
        long dueUs;

        /** The version of the client's write, which is below that of an entry that has been rewritten. */
        long firstVersion;

        /** The table time until which the entry keeps a vacant key visible; see {@link RemainingOwners}. */
        long holdEndUs = Long.MAX_VALUE;

        /** The table time before which a claim does not count, because its retraction may be in flight. */
        long suspendedUs = Long.MIN_VALUE;
        boolean isQueued;

        /** Is true once this node has seen a client's write that follows the entry. */
        boolean isOutranked;
        private Entry next;

        private Entry(final Owner owner, final byte[] bytes, final long dueUs)
        {
            this.owner = owner;
            this.bytes = bytes;
            this.dueUs = dueUs;
        }
    }

    /** Creates an empty set, which passes each entry that is added or removed to a consumer. */
    DisplacedEntries(final long seed, final Consumer<Entry> onChange)
    {
        this.onChange = onChange;
        this.seed = seed;
    }

    /** Returns the number of bytes that the entries would occupy in the store. */
    long length()
    {
        return length;
    }

    /** Keeps a copy of an entry, in the place of its owner's previous entry for the key. */
    Entry add(final Owner owner, final DirectBuffer buffer, final int entry, final int entryLength, final long dueUs)
    {
        remove(owner, buffer, entry);
        final Entry added = new Entry(owner, new byte[entryLength], dueUs);
        buffer.getBytes(entry, added.bytes);
        added.firstVersion = EntryFlyweight.version(buffer, entry);
        added.next = chains.put(EntryFlyweight.keyHash(buffer, entry, seed), added);
        length += TableRecord.footprint(entryLength);
        onChange.accept(added);
        return added;
    }

    /** Discards a key's entries that belong to the given owner, which may be null, or to a client that has ended. */
    void remove(final Owner owner, final DirectBuffer buffer, final int entry)
    {
        for (Entry each = chainOf(buffer, entry); each != null; each = each.next)
        {
            if ((each.owner == owner || each.owner.hasEnded()) && hasKey(each, buffer, entry))
            {
                unlink(each, buffer, entry);
            }
        }
    }

    /** Discards all entries for a key. */
    void removeAll(final DirectBuffer buffer, final int entry)
    {
        for (Entry each = find(buffer, entry); each != null; each = find(buffer, entry))
        {
            unlink(each, buffer, entry);
        }
    }

    void removeIf(final Predicate<Entry> condition)
    {
        final List<Entry> all = new ArrayList<>();
        forEach(all::add);
        all.stream().filter(condition).forEach(each -> unlink(each, view(each), 0));
    }

    void forEach(final Consumer<Entry> action)
    {
        for (final Entry first : chains.values())
        {
            for (Entry each = first; each != null; each = each.next)
            {
                action.accept(each);
            }
        }
    }

    /** Returns the most recently displaced entry with the same key as another entry, or null. */
    Entry find(final DirectBuffer buffer, final int entry)
    {
        return findFrom(chainOf(buffer, entry), buffer, entry);
    }

    /** Continues {@link #find(DirectBuffer, int)} after one of its results, which may have been unlinked. */
    Entry next(final Entry previous, final DirectBuffer buffer, final int entry)
    {
        return findFrom(previous.next, buffer, entry);
    }

    private Entry findFrom(final Entry first, final DirectBuffer buffer, final int entry)
    {
        Entry each = first;
        while (each != null && !hasKey(each, buffer, entry))
        {
            each = each.next;
        }
        return each;
    }

    /** Returns an owner's entry with the same key as another entry, or null. */
    Entry find(final Owner owner, final DirectBuffer buffer, final int entry)
    {
        Entry each = chainOf(buffer, entry);
        while (each != null && !(each.owner == owner && hasKey(each, buffer, entry)))
        {
            each = each.next;
        }
        return each;
    }

    /** Returns a buffer that starts with an entry, and is valid until the next call to this object. */
    DirectBuffer view(final Entry entry)
    {
        view.wrap(entry.bytes);
        return view;
    }

    private Entry chainOf(final DirectBuffer buffer, final int entry)
    {
        return chains.isEmpty() ? null : chains.get(EntryFlyweight.keyHash(buffer, entry, seed));
    }

    private boolean hasKey(final Entry candidate, final DirectBuffer buffer, final int entry)
    {
        return EntryFlyweight.isSameKey(view(candidate), 0, buffer, entry);
    }

    /** Discards an entry, given any entry with its key. */
    void unlink(final Entry removed, final DirectBuffer buffer, final int entry)
    {
        final int hash = EntryFlyweight.keyHash(buffer, entry, seed);
        Entry previous = chains.get(hash);
        if (previous != removed)
        {
            while (previous.next != removed)
            {
                previous = previous.next;
            }
            previous.next = removed.next;
        }
        else if (removed.next != null)
        {
            chains.put(hash, removed.next);
        }
        else
        {
            chains.remove(hash);
        }
        length -= TableRecord.footprint(removed.bytes.length);
        onChange.accept(removed);
    }
}
