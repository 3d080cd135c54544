package io.hearsay.internal.discovery;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.CommunicationException;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

import io.hearsay.internal.net.AddressLiteral;

/**
 * Queries DNS servers through JNDI, which uses UDP and falls back to TCP for truncated responses. Names must be fully
 * qualified, because the hosts file, the search list and caches are bypassed. Queries are thread-safe, and block for
 * several seconds if no server responds.
 */
final class DnsQuery
{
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
            throw new IOException(name + " has no usable SRV records in DNS. Check hearsay.discovery.");
        }

        return found;
    }

    /** Returns false if the response is NXDOMAIN, and throws an exception for any other error or for a timeout. */
    boolean exists(final String name) throws IOException
    {
        try
        {
            records(name, "A", 1); // Discovery retries, and the names after this one should not have to wait.
            return true;
        }
        catch (final NameNotFoundException ignore)
        {
            return false;
        }
    }

    private List<String> services(final String name) throws IOException
    {
        try
        {
            return records(name, "SRV", SRV_TRIES);
        }
        catch (final NameNotFoundException ex)
        {
            throw new IOException(name + HostNames.NOT_FOUND, ex);
        }
    }

    private List<String> records(final String name, final String type, final int tries)
        throws IOException, NameNotFoundException
    {
        final Hashtable<String, String> settings = new Hashtable<>(environment);
        settings.put("com.sun.jndi.dns.timeout.retries", Integer.toString(tries));
        final List<String> found = new ArrayList<>();
        DirContext context = null;
        try
        {
            context = new InitialDirContext(settings);
            final Attribute attribute = context.getAttributes(name, new String[]{type}).get(type);
            final NamingEnumeration<?> values = attribute == null ? null : attribute.getAll();
            while (values != null && values.hasMore())
            {
                found.add(String.valueOf(values.next()));
            }
            return found;
        }
        catch (final NameNotFoundException ex)
        {
            throw ex;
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
        finally
        {
            close(context);
        }
    }

    private static void close(final DirContext context) throws IOException
    {
        try
        {
            if (context != null)
            {
                context.close();
            }
        }
        catch (final NamingException ex)
        {
            throw new IOException(ex);
        }
    }
}
