package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.hearsay.internal.core.spi.SeedList;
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
    private final boolean isService;
    private final Map<String, InetAddress[]> lastFound = new ConcurrentHashMap<>();
    /** The names that have never had an address, and that did not exist at their latest lookup. */
    private final Set<String> vacantNames = ConcurrentHashMap.newKeySet();

    HostNames(final NameLookup lookup)
    {
        this(lookup, false);
    }

    /** @param isService true if the names may belong to a Kubernetes service, however they are written. */
    HostNames(final NameLookup lookup, final boolean isService)
    {
        this.lookup = lookup;
        this.isService = isService;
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
     * host name resolves for the first time. Names that are not in the list are evicted.
     *
     * @param unknownCount the number of further entries of the source, which have no address.
     * @param isCurrent is false if the list may be outdated, because the source could not be read.
     */
    SeedList resolve(
        final Collection<String> rawAddresses,
        final int unknownCount,
        final boolean isCurrent,
        final ErrorHandler errorHandler,
        final Consumer<SeedList> partialResults)
    {
        final Set<String> names = new LinkedHashSet<>();
        rawAddresses.stream().filter(HostNames::hasHostName).map(HostNames::hostName).forEach(names::add);
        lastFound.keySet().retainAll(names);
        vacantNames.retainAll(names);
        if (!names.isEmpty())
        {
            partialResults.accept(snapshot(rawAddresses, unknownCount, false));
        }

        boolean isComplete = isCurrent && unknownCount == 0;
        for (final String name : names)
        {
            final int resolvedCount = lastFound.size();
            isComplete &= lookUp(name, errorHandler);
            if (lastFound.size() > resolvedCount)
            {
                partialResults.accept(snapshot(rawAddresses, unknownCount, false));
            }
        }
        return snapshot(rawAddresses, unknownCount, isComplete);
    }

    /** Applies the results so far to a list. An entry without a host name is included unchanged. */
    private SeedList snapshot(final Collection<String> rawAddresses, final int unknownCount, final boolean isComplete)
    {
        final Set<String> found = new LinkedHashSet<>();
        int vacantCount = 0;
        int unresolvedCount = 0;
        for (final String rawAddress : new LinkedHashSet<>(rawAddresses))
        {
            if (!hasHostName(rawAddress))
            {
                found.add(rawAddress);
                continue;
            }

            final String name = hostName(rawAddress);
            final InetAddress[] hosts = lastFound.get(name);
            if (hosts != null)
            {
                final int port = AddressLiteral.parsePort(rawAddress, name.length() + 1);
                Stream.of(hosts).forEach(host -> found.add(AddressLiteral.format(new InetSocketAddress(host, port))));
            }
            else if (vacantNames.contains(name))
            {
                vacantCount++;
            }
            else
            {
                unresolvedCount++;
            }
        }
        return new SeedList(List.copyOf(found), false, vacantCount, unknownCount + unresolvedCount, isComplete);
    }

    /** Looks up a name, and returns true if it has either resolved or been found vacant. */
    private boolean lookUp(final String name, final ErrorHandler errorHandler)
    {
        vacantNames.remove(name);
        try
        {
            lastFound.put(name, lookup.lookUp(name));
            return true;
        }
        catch (final UnknownHostException ex)
        {
            // The JDK's message may contain only the host name. A vacant name is reported too, as it may be misspelled.
            String message = name + NOT_FOUND;
            try
            {
                if (!lastFound.containsKey(name) && lookup.isNonexistent(name))
                {
                    vacantNames.add(name);
                }
                if (isService || name.matches("(?i).*\\.svc(\\..*)?") ||
                    System.getenv("KUBERNETES_SERVICE_HOST") != null)
                {
                    message += DnsQuery.READINESS_ADVICE;
                }
            }
            catch (final IOException queryFailure)
            {
                message += " The name may exist, because " + queryFailure.getMessage();
            }
            errorHandler.onError(new IOException(message, ex));
        }
        catch (final IOException ex)
        {
            errorHandler.onError(ex);
        }
        return vacantNames.contains(name);
    }

    private static String hostName(final String rawAddress)
    {
        return rawAddress.substring(0, AddressLiteral.portColon(rawAddress));
    }
}
