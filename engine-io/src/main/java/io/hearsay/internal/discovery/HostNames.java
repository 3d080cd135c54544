package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.hearsay.internal.net.AddressLiteral;
import org.agrona.ErrorHandler;

/** Resolves host names, and remembers the last answer of each, which stands while a lookup fails. Any thread. */
final class HostNames
{
    /** End of an error message that begins with the name. */
    static final String NOT_KNOWN = " is not known to the name servers: check the name; it is asked for again";

    private final NameLookup lookup;
    private final Map<String, InetAddress[]> lastFound = new ConcurrentHashMap<>();

    HostNames(final NameLookup lookup)
    {
        this.lookup = lookup;
    }

    /** Whether the host of an address is a name and no literal. */
    static boolean isNamed(final String rawAddress)
    {
        final int colon = AddressLiteral.portColon(rawAddress);
        return colon > 0 && AddressLiteral.isName(rawAddress, colon) &&
            AddressLiteral.parsePort(rawAddress, colon + 1) > 0;
    }

    /** Resolves a list. Literals and newly resolved names go to <code>partialResults</code> before the next lookup. */
    String[] addresses(
        final Collection<String> rawAddresses,
        final ErrorHandler errorHandler,
        final Consumer<Collection<String>> partialResults)
    {
        if (rawAddresses.stream().anyMatch(HostNames::isNamed))
        {
            partialResults.accept(rawAddresses.stream().filter(rawAddress -> !isNamed(rawAddress)).toList());
        }

        final Set<String> found = new LinkedHashSet<>();
        for (final String rawAddress : rawAddresses)
        {
            final int resolvedCount = lastFound.size();
            add(rawAddress, found, errorHandler);
            if (lastFound.size() > resolvedCount)
            {
                partialResults.accept(found);
            }
        }

        return found.toArray(new String[0]);
    }

    /** Resolve an address and add the results. Literals are added unchanged, names never resolved are left out. */
    private void add(final String rawAddress, final Set<String> found, final ErrorHandler errorHandler)
    {
        if (!isNamed(rawAddress))
        {
            found.add(rawAddress);
            return;
        }

        final int colon = AddressLiteral.portColon(rawAddress);
        final InetAddress[] hosts = hosts(rawAddress.substring(0, colon), errorHandler);
        final int port = AddressLiteral.parsePort(rawAddress, colon + 1);
        for (final InetAddress host : hosts == null ? new InetAddress[0] : hosts)
        {
            found.add(AddressLiteral.format(new InetSocketAddress(host, port)));
        }
    }

    /** Addresses of a host, or the last known ones, or null if it was never resolved. */
    InetAddress[] hosts(final String name, final ErrorHandler errorHandler)
    {
        try
        {
            final InetAddress[] hosts = lookup.lookUp(name);
            lastFound.put(name, hosts);
            return hosts;
        }
        catch (final PartialResult ex)
        {
            errorHandler.onError(ex);
            final InetAddress[] hosts = ex.completedBy(lastFound.get(name));
            lastFound.put(name, hosts);
            return hosts;
        }
        catch (final UnknownHostException ex)
        {
            errorHandler.onError(new IOException(name + NOT_KNOWN, ex)); // its message may be just the name
            return lastFound.get(name);
        }
        catch (final IOException ex)
        {
            errorHandler.onError(ex);
            return lastFound.get(name);
        }
    }

    /** Forget all other names. */
    void retain(final Collection<String> names)
    {
        lastFound.keySet().retainAll(names);
    }
}
