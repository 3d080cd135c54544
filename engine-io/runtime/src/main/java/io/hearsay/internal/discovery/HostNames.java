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

/**
 * Resolves host names, and falls back to the last successful result for a name if its lookup fails. Thread-safe.
 */
final class HostNames
{
    /** The text that is appended to a host name to form the error message for an unknown host. */
    static final String NOT_FOUND = " was not found in DNS. Check the name. The lookup will be retried.";

    private final NameLookup lookup;
    private final Map<String, InetAddress[]> lastFound = new ConcurrentHashMap<>();

    HostNames(final NameLookup lookup)
    {
        this.lookup = lookup;
    }

    /** Returns true if the address consists of a host name, as opposed to an IP address, and a valid port. */
    static boolean hasHostName(final String rawAddress)
    {
        final int colon = AddressLiteral.portColon(rawAddress);
        return colon > 0 && AddressLiteral.isName(rawAddress, colon) &&
            AddressLiteral.parsePort(rawAddress, colon + 1) > 0;
    }

    /**
     * Resolves a list of addresses that may contain host names. So that a slow DNS lookup does not delay the other
     * addresses, <code>partialResults</code> receives the literal IP addresses first. It is called again whenever a
     * host name resolves for the first time.
     */
    String[] addresses(
        final Collection<String> rawAddresses,
        final ErrorHandler errorHandler,
        final Consumer<Collection<String>> partialResults)
    {
        if (rawAddresses.stream().anyMatch(HostNames::hasHostName))
        {
            partialResults.accept(rawAddresses.stream().filter(rawAddress -> !hasHostName(rawAddress)).toList());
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

    /**
     * Resolves an address and adds its IP addresses to <code>found</code>. A literal IP address is added unchanged, and
     * a host name with no known addresses is omitted.
     */
    private void add(final String rawAddress, final Set<String> found, final ErrorHandler errorHandler)
    {
        if (!hasHostName(rawAddress))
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

    /** Returns a host's addresses. If the lookup fails, returns the previous result, or null if there is none. */
    InetAddress[] hosts(final String name, final ErrorHandler errorHandler)
    {
        try
        {
            final InetAddress[] hosts = lookup.lookUp(name);
            lastFound.put(name, hosts);
            return hosts;
        }
        catch (final UnknownHostException ex)
        {
            // Wrap the JDK's exception, whose message may contain only the host name.
            errorHandler.onError(new IOException(name + NOT_FOUND, ex));
            return lastFound.get(name);
        }
        catch (final IOException ex)
        {
            errorHandler.onError(ex);
            return lastFound.get(name);
        }
    }

    /** Evicts the cached results of all host names that are not in the given collection. */
    void retain(final Collection<String> names)
    {
        lastFound.keySet().retainAll(names);
    }
}
