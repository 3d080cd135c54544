package io.hearsay.internal.discovery;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Optional;
import javax.naming.CommunicationException;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

import io.hearsay.internal.net.AddressLiteral;
import io.hearsay.internal.platform.JdkModules;

/**
 * Queries DNS servers through JNDI, which uses UDP and falls back to TCP for truncated responses. Names must be fully
 * qualified, because the hosts file, the search list and caches are bypassed. Queries are thread-safe, and block for
 * several seconds if no server responds.
 */
final class DnsQuery
{
    /** The JDK module with the DNS provider of JNDI. */
    static final String MODULE = "jdk.naming.dns";

    /** The advice for a name without records that may belong to a Kubernetes service or to one of its pods. */
    static final String READINESS_ADVICE = " On Kubernetes, a headless service lists only ready pods by default, so " +
        "starting pods cannot find each other. Set publishNotReadyAddresses: true on the service.";

    private static final String TIMEOUT_MS = "1000";
    private static final int SRV_TRIES = 3;

    private final Hashtable<String, String> environment = new Hashtable<>();

    /**
     * Creates a client for the DNS server at <code>host:port</code>. A null argument selects the system's DNS servers.
     */
    DnsQuery(final String server)
    {
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, server == null ? "dns:" : "dns://" + server + "/");
        environment.put("com.sun.jndi.dns.timeout.initial", TIMEOUT_MS);
    }

    /** The target of an SRV record (RFC 2782). The host name is fully qualified and has no trailing dot. */
    record Target(String host, int port)
    {
    }

    /** Returns the targets of an SRV name, or throws an exception if there are none. */
    List<Target> targets(final String name) throws IOException
    {
        final List<Target> found = new ArrayList<>();
        for (final String text : services(name))
        {
            final String[] fields = text.split(" "); // The SRV fields are priority, weight, port and target.
            final int port = fields.length == 4 ? AddressLiteral.parsePort(fields[2], 0) : 0;
            final String host = port > 0 ? fields[3].replaceFirst("\\.$", "") : "";
            if (!host.isEmpty())
            {
                found.add(new Target(host, port));
            }
        }
        if (found.isEmpty())
        {
            throw new IOException(
                name + " has no usable SRV records in DNS. Check hearsay.discovery." + READINESS_ADVICE);
        }

        return found;
    }

    /** Returns false if the response is NXDOMAIN, and throws an exception for any other error or for a timeout. */
    boolean exists(final String name) throws IOException
    {
        // Discovery retries, and the names after this one should not have to wait.
        return records(name, "A", 1).isPresent();
    }

    private List<String> services(final String name) throws IOException
    {
        return records(name, "SRV", SRV_TRIES)
            .orElseThrow(() -> new IOException(name + HostNames.NOT_FOUND + READINESS_ADVICE));
    }

    /** Returns nothing if the name does not exist. */
    private Optional<List<String>> records(final String name, final String type, final int tries) throws IOException
    {
        final Optional<String> missing = JdkModules.describeMissing("a query of the DNS server", MODULE);
        if (missing.isPresent())
        {
            throw new IOException(missing.get());
        }
        final Hashtable<String, String> settings = new Hashtable<>(environment);
        settings.put("com.sun.jndi.dns.timeout.retries", Integer.toString(tries));

        return Jndi.records(settings, name, type);
    }

    /** A separate class, so that a node that sends no queries runs without the module java.naming. */
    private static final class Jndi
    {
        static Optional<List<String>> records(
            final Hashtable<String, String> settings, final String name, final String type) throws IOException
        {
            try
            {
                final DirContext context = new InitialDirContext(settings);
                try
                {
                    final List<String> found = new ArrayList<>();
                    final Attribute attribute = context.getAttributes(name, new String[]{type}).get(type);
                    final NamingEnumeration<?> values = attribute == null ? null : attribute.getAll();
                    while (values != null && values.hasMore())
                    {
                        found.add(String.valueOf(values.next()));
                    }
                    return Optional.of(found);
                }
                finally
                {
                    context.close();
                }
            }
            catch (final NameNotFoundException ignore)
            {
                return Optional.empty();
            }
            catch (final CommunicationException ex)
            {
                throw new IOException(
                    name + " cannot be resolved: no DNS server responded. Check /etc/resolv.conf and the network.", ex);
            }
            catch (final NamingException ex)
            {
                throw new IOException(name + " cannot be resolved: " + ex, ex);
            }
        }
    }
}
