package io.hearsay.internal.net;

import static io.hearsay.internal.core.spi.PacketTransport.NULL_ADDRESS;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;

import io.hearsay.internal.core.ids.SecretHash;
import org.agrona.collections.Long2LongHashMap;

/**
 * A bounded map from socket addresses to the small integer handles of
 * {@link io.hearsay.internal.core.spi.PacketTransport}. An unknown sender has a provisional handle while its datagram
 * is processed.
 * <p>
 * A lookup allocates only if the sender is an IPv6 address that differs from the previous sender. As in
 * {@link java.net.Inet6Address#equals}, IPv6 scopes are ignored.
 */
final class AddressTable
{
    private static final int INITIAL_CAPACITY = 64;

    private final int limit;
    /** Maps the hash of each retained address, computed by {@link #key}, to its handle. */
    private final Long2LongHashMap retained = new Long2LongHashMap(NULL_ADDRESS);
    private InetSocketAddress lastFound;
    private int lastHandle;
    private InetSocketAddress[] addresses = new InetSocketAddress[INITIAL_CAPACITY];
    private int[] freeHandles = new int[INITIAL_CAPACITY];
    private int freeCount;
    private int end;
    private int provisional = NULL_ADDRESS;

    AddressTable(final int limit)
    {
        this.limit = limit;
    }

    /** Returns the address for a handle, or null if the handle is not in use. */
    InetSocketAddress get(final int handle)
    {
        return handle >= 0 && handle < end ? addresses[handle] : null;
    }

    /** Returns true if the handle is in use and is not provisional. */
    boolean isRetained(final int handle)
    {
        return handle != provisional && get(handle) != null;
    }

    /** Returns the handle of a retained address, or NULL_ADDRESS if the address is not retained. */
    int find(final InetSocketAddress address)
    {
        if (address != lastFound) // The JDK returns the same address object until the sender changes.
        {
            final int handle = (int)retained.get(key(address));
            lastHandle = address.equals(get(handle)) ? handle : NULL_ADDRESS;
            lastFound = address;
        }

        return lastHandle;
    }

    int retainedCount()
    {
        return retained.size();
    }

    /** Returns one more than the highest handle that has ever been assigned. */
    int end()
    {
        return end;
    }

    /** Returns an exclusive upper bound for all handles. The bound can grow only when a handle is assigned. */
    int capacity()
    {
        return addresses.length;
    }

    /**
     * Assigns an unknown sender a handle that is valid until {@link #endProvisional()}. Returns NULL_ADDRESS if the
     * table is full.
     */
    int beginProvisional(final InetSocketAddress address)
    {
        if (retained.size() >= limit)
        {
            return NULL_ADDRESS;
        }

        provisional = take(address);
        return provisional;
    }

    void endProvisional()
    {
        if (provisional != NULL_ADDRESS)
        {
            free(provisional);
            provisional = NULL_ADDRESS;
        }
    }

    /** Adds an address if it is absent. Returns its handle, or NULL_ADDRESS if the table is full. */
    int retain(final InetSocketAddress address)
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

    /** Keeps a provisional handle valid until it is released. Has no effect on any other handle. */
    void retain(final int handle)
    {
        if (handle == provisional && handle != NULL_ADDRESS)
        {
            put(handle);
            provisional = NULL_ADDRESS;
        }
    }

    /** Releases a retained handle. Returns false and has no effect if the handle is not retained. */
    boolean release(final int handle)
    {
        if (!isRetained(handle))
        {
            return false;
        }

        retained.remove(key(addresses[handle]));
        lastFound = null;
        free(handle);
        return true;
    }

    private void put(final int handle)
    {
        retained.put(key(addresses[handle]), handle);
        lastFound = null;
    }

    /**
     * Hashes an address with a secret key, because an attacker could spoof addresses whose JDK hash codes collide. Two
     * IPv6 addresses collide with a probability of 2^-64, in which case lookups of one address fail.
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
        final int handle;
        if (freeCount > 0)
        {
            handle = freeHandles[--freeCount];
        }
        else
        {
            if (end == addresses.length)
            {
                addresses = Arrays.copyOf(addresses, end * 2);
                freeHandles = Arrays.copyOf(freeHandles, end * 2);
            }
            handle = end++;
        }

        addresses[handle] = address;
        return handle;
    }

    private void free(final int handle)
    {
        addresses[handle] = null;
        freeHandles[freeCount++] = handle;
    }
}
