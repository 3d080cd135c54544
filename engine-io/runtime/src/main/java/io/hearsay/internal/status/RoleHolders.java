package io.hearsay.internal.status;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.KeyPrefix;
import io.hearsay.internal.core.table.TableIterator;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.shm.TableFile;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

/** Finds the holders of all roles for the monitoring tools, among the members that an engine reaches. */
@NullMarked
public final class RoleHolders
{
    /** The member on which a role is held. */
    public record Holder(long nodeId, long term)
    {
    }

    private RoleHolders()
    {
    }

    /**
     * Returns the holders by role, from the table file in an engine's directory.
     *
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public static SortedMap<String, Holder> read(final Path directory) throws IOException
    {
        try (TableFile file = TableFile.openReadOnly(directory))
        {
            return of(file.newReader());
        }
    }

    /** Works like {@link #read}, for a table that is already mapped. */
    public static SortedMap<String, Holder> of(final TableReader reader)
    {
        final Set<String> offerIds = new HashSet<>();
        final Map<RoleTable.Key, Holder> claims = new HashMap<>();
        final KeyPrefix table = new KeyPrefix(RoleTable.NAME.getBytes(StandardCharsets.UTF_8));
        for (final TableIterator entries = new TableIterator(reader, table); entries.next();)
        {
            final DirectBuffer entry = entries.buffer();
            final int keyLength = EntryFlyweight.keyLength(entry, 0);
            final int valueOffset = EntryFlyweight.valueOffset(entry, 0);
            final RoleTable.Key key = RoleTable.Key.parse(
                entry.getStringWithoutLengthUtf8(EntryFlyweight.keyEnd(entry, 0) - keyLength, keyLength));
            final RoleTable.Claim claim =
                RoleTable.Claim.parse(entry.getStringWithoutLengthUtf8(valueOffset, entries.length() - valueOffset));
            if (key != null && !key.isClaim())
            {
                offerIds.add(key.candidateId());
            }
            else if (key != null && claim != null && claim.term() > 0)
            {
                claims.put(key, new Holder(EntryFlyweight.writer(entry, 0), claim.term()));
            }
        }

        final SortedMap<String, Holder> holders = new TreeMap<>();
        claims.forEach((key, holder) ->
        {
            if (offerIds.contains(key.candidateId()))
            {
                holders.merge(key.role(), holder, (first, second) -> first.term >= second.term ? first : second);
            }
        });
        return holders;
    }
}
