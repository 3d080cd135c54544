package io.hearsay.internal.node.file;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.core.table.TableLimits;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The decoded entries of a store's table. A <em>holder</em> is one opening of the store. It has a random ID, because
 * the nodes that share an engine have the same node ID but different directories. Not thread-safe.
 * <pre>
 *  m/NAME      the {@link Manifest} of the highest version
 *  n/ID        ephemeral: the holder has opened the store
 *  h/ID/NAME   ephemeral: the holder's {@link Holding}
 * </pre>
 */
@NullMarked
final class Catalog
{
    /** The start of the names of a store's table and endpoints. */
    static final String PREFIX = TableLimits.RESERVED_PREFIX + "files.";

    private static final int ID_OFFSET = 2;
    private static final int ID_LIMIT = ID_OFFSET + 16;

    private final Map<String, Manifest> manifests = new TreeMap<>();
    private final Map<Long, Holder> holders = new TreeMap<>();
    private final Map<String, Map<Long, Holding>> holdings = new HashMap<>();

    /**
     * A node that has opened the store.
     *
     * @param isGuest   true if the holder fetches only some files and does not keep them, so that receipts omit it.
     * @param changedNs the local time at which the holder last reported that it is working.
     */
    record Holder(long id, long nodeId, boolean isGuest, long changedNs)
    {
    }

    static String manifestKey(final String name)
    {
        return "m/" + name;
    }

    static String holderKey(final long id)
    {
        return "n/" + HexFormat.of().toHexDigits(id);
    }

    static String holdingKey(final long id, final String name)
    {
        return "h/" + HexFormat.of().toHexDigits(id) + "/" + name;
    }

    static byte[] holderValue(final boolean isGuest)
    {
        return new byte[]{(byte)(isGuest ? 1 : 0)};
    }

    /** Returns the name of the file that a key concerns, or null. */
    static @Nullable String fileOf(final String key)
    {
        if (key.startsWith("m/"))
        {
            return key.substring(ID_OFFSET);
        }
        return key.startsWith("h/") && key.length() > ID_LIMIT ? key.substring(ID_LIMIT + 1) : null;
    }

    /** Applies a change of the table. A malformed value counts as absent, and an unknown key is ignored. */
    void apply(final String key, final byte @Nullable [] value, final long nodeId, final long nowNs)
    {
        try
        {
            decode(key, value == null ? null : ByteBuffer.wrap(value), nodeId, nowNs);
        }
        catch (final IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException _)
        {
            if (value != null)
            {
                apply(key, null, nodeId, nowNs);
            }
        }
    }

    private void decode(final String key, final @Nullable ByteBuffer value, final long nodeId, final long nowNs)
    {
        final String name = fileOf(key);
        if (name != null && key.startsWith("m/"))
        {
            manifests.compute(name, (_, _) -> value == null ? null : Manifest.decode(name, value));
        }
        else if (name != null)
        {
            put(idOf(key), name, value == null ? Holding.NONE : Holding.decode(name, value));
        }
        else if (key.startsWith("n/"))
        {
            holders.compute(
                idOf(key), (id, _) -> value == null ? null : new Holder(id, nodeId, (value.get() & 1) != 0, nowNs));
        }
    }

    private static long idOf(final String key)
    {
        return HexFormat.fromHexDigitsToLong(key, ID_OFFSET, ID_LIMIT);
    }

    /** Sets a holding, and returns true if it has changed. */
    boolean put(final long id, final String name, final Holding holding)
    {
        final Map<Long, Holding> ofFile = holdings.computeIfAbsent(name, _ -> new HashMap<>());
        final Holding previous = holding.equals(Holding.NONE) ? ofFile.remove(id) : ofFile.put(id, holding);
        if (ofFile.isEmpty())
        {
            holdings.remove(name);
        }
        return !holding.equals(previous == null ? Holding.NONE : previous);
    }

    @Nullable Manifest manifest(final String name)
    {
        return manifests.get(name);
    }

    Collection<Manifest> manifests()
    {
        return manifests.values();
    }

    Collection<Holder> holders()
    {
        return holders.values();
    }

    Holding holding(final Holder holder, final String name)
    {
        return holdings.getOrDefault(name, Map.of()).getOrDefault(holder.id(), Holding.NONE);
    }
}
