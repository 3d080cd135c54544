package io.hearsay.internal.net;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;

import io.hearsay.internal.core.hash.SecretHash;
import org.agrona.collections.Long2LongHashMap;

import static io.hearsay.internal.core.spi.PacketTransport.NULL_ADDRESS;

/**
 * A bounded map from socket addresses to handles, the small integers by which
 * {@link io.hearsay.internal.core.spi.PacketTransport} identifies peers. An unknown sender gets a provisional handle,
 * which is valid only while its datagram is processed. Retaining a handle keeps it valid until it is released.
 * <p>
 * A lookup allocates memory only for an IPv6 address that differs from the address of the previous lookup. As in
 * {@link java.net.Inet6Address#equals}, IPv6 scopes are ignored.
 */
public final class AddressTable
{
    /** The reason why an otherwise valid address has no handle, as a clause for an error message. */
    public static final String FULL_REASON = "the address table is full. Increase hearsay.maxPeers";

    private static final int INITIAL_CAPACITY = 64;

    private final int limit;
    /** The handles of the stored addresses, keyed by the address hash that {@link #key} computes. */
    private final Long2LongHashMap retained = new Long2LongHashMap(NULL_ADDRESS);
    private InetSocketAddress lastFound;
    private int lastHandle;
    private InetSocketAddress[] addresses = new InetSocketAddress[INITIAL_CAPACITY];
    private final BitSet usedHandles = new BitSet(INITIAL_CAPACITY);
    /** The retained handles that no lookup returns, because each stands for one flow to its address. */
    private final BitSet flows = new BitSet();
    private int end;
    private int provisional = NULL_ADDRESS;

    public AddressTable(final int limit)
    {
        this.limit = limit;
    }

    /** Returns the address for a handle, or null if the handle is not in use. */
    public InetSocketAddress get(final int handle)
    {
        return handle >= 0 && handle < end ? addresses[handle] : null;
    }

    /**
     * Returns true if the handle refers to an address that was stored with {@link #retain} and has not been released.
     * Returns false for the temporary handle that is assigned to an unknown sender.
     */
    public boolean isRetained(final int handle)
    {
        return handle != provisional && get(handle) != null;
    }

    /** Returns the handle of an address that was stored with {@link #retain}, or NULL_ADDRESS for any other address. */
    public int find(final InetSocketAddress address)
    {
        // Reuse the previous lookup result if the address is the same object as last time. This is common, because the
        // JDK reuses one address object for consecutive datagrams from the same sender.
        if (address != lastFound)
        {
            final int handle = (int)retained.get(key(address));
            lastHandle = address.equals(get(handle)) ? handle : NULL_ADDRESS;
            lastFound = address;
        }

        return lastHandle;
    }

    /** Formats the address of a handle for a message. */
    public String describe(final int handle)
    {
        final InetSocketAddress address = get(handle);
        return address == null ? "unknown address " + handle : AddressLiteral.format(address);
    }

    /** Returns the maximum number of retained addresses. */
    public int limit()
    {
        return limit;
    }

    public int retainedCount()
    {
        return retained.size();
    }

    /** Returns the exclusive upper bound of all address handles assigned so far. */
    int end()
    {
        return end;
    }

    /**
     * Returns an exclusive upper bound for the integer handles assigned to addresses, for sizing arrays that are
     * indexed by handle. The bound can grow only when a handle is assigned.
     */
    int capacity()
    {
        return addresses.length;
    }

    /**
     * Assigns a temporary integer handle to the address of an unknown sender. The handle is valid until
     * {@link #endProvisional()} is called. Returns the handle, or NULL_ADDRESS if the address table is full.
     */
    public int beginProvisional(final InetSocketAddress address)
    {
        if (retained.size() >= limit)
        {
            return NULL_ADDRESS;
        }

        provisional = take(address);
        return provisional;
    }

    public void endProvisional()
    {
        if (provisional != NULL_ADDRESS)
        {
            free(provisional);
            provisional = NULL_ADDRESS;
        }
    }

    /**
     * Adds an address to the table unless it is already present. Returns the integer handle that identifies the
     * address, or NULL_ADDRESS if the table is full.
     */
    public int retain(final InetSocketAddress address)
    {
        final int known = find(address);
        if (known != NULL_ADDRESS)
        {
            return known;
        }

        if (provisional != NULL_ADDRESS && addresses[provisional].equals(address))
        {
            final int handle = provisional;
            retain(handle);
            return handle;
        }

        if (retained.size() >= limit)
        {
            return NULL_ADDRESS;
        }

        final int handle = take(address);
        put(handle);
        return handle;
    }

    /**
     * Makes a temporary address handle valid until {@link #release} is called. Temporary handles are assigned to
     * unknown senders. Does nothing if the given handle is not temporary.
     */
    public void retain(final int handle)
    {
        if (handle == provisional && handle != NULL_ADDRESS)
        {
            put(handle);
            provisional = NULL_ADDRESS;
        }
    }

    /** Assigns a further retained handle to an address, which {@link #find} never returns. The caller limits these. */
    int addFlow(final InetSocketAddress address)
    {
        final int handle = take(address);
        flows.set(handle);
        return handle;
    }

    boolean isFlow(final int handle)
    {
        return flows.get(handle);
    }

    int flowCount()
    {
        return flows.cardinality();
    }

    /**
     * Removes a stored address and frees its handle. Returns false and does nothing for an unused or temporary handle.
     */
    public boolean release(final int handle)
    {
        if (!isRetained(handle))
        {
            return false;
        }

        if (isFlow(handle))
        {
            flows.clear(handle);
        }
        else
        {
            retained.remove(key(addresses[handle]));
            lastFound = null;
        }
        free(handle);
        return true;
    }

    private void put(final int handle)
    {
        retained.put(key(addresses[handle]), handle);
        lastFound = null;
    }

    /**
     * Hashes an address with a secret key. The JDK's hash codes are predictable, so an attacker could slow down lookups
     * by spoofing addresses that collide.
     * <p>
     * The hash is used as the map key, so addresses with equal hashes cannot be distinguished. For two IPv6 addresses,
     * the probability of equal hashes is 2^-64.
     */
    private static long key(final InetSocketAddress address)
    {
        final InetAddress ip = address.getAddress();
        if (ip instanceof Inet4Address)
        {
            // The hash code of an IPv4 address is its 32-bit value.
            return SecretHash.mix((long)ip.hashCode() << Short.SIZE | address.getPort());
        }

        final ByteBuffer bytes = ByteBuffer.wrap(ip.getAddress());
        return SecretHash.mix(SecretHash.mix(address.getPort() + bytes.getLong()) + bytes.getLong());
    }

    private int take(final InetSocketAddress address)
    {
        final int handle = usedHandles.nextClearBit(0);
        if (handle == addresses.length)
        {
            addresses = Arrays.copyOf(addresses, handle * 2);
        }
        usedHandles.set(handle);
        end = Math.max(end, handle + 1);

        addresses[handle] = address;
        return handle;
    }

    private void free(final int handle)
    {
        addresses[handle] = null;
        usedHandles.clear(handle);
    }
}
