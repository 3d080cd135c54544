package io.hearsay.internal.discovery;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.net.AddressLiteral;

/**
 * Parses the <code>hearsay.discovery</code> option, which is a comma-separated list. Each entry is
 * <code>host:port</code>, <code>[v6]:port</code>, <code>file:PATH</code>, <code>dns:NAME:PORT</code> or
 * <code>dns:SERVICE</code>.
 */
public final class Discoveries
{
    /** The entry for JDBC discovery. The parser skips it, because that source needs a running node. */
    public static final String JDBC = "jdbc";

    private static final String FILE = "file:";
    private static final String DNS = "dns:";

    private Discoveries()
    {
    }

    /**
     * Parses a discovery list into independent address sources. An empty string yields an empty list.
     *
     * @throws IllegalArgumentException if an entry is malformed.
     */
    public static List<AddressSource> parse(final String text)
    {
        final List<String> rawAddresses = new ArrayList<>();
        final List<AddressSource> sources = new ArrayList<>();
        for (final String entry : text.split(","))
        {
            final String trimmed = entry.strip();
            if (trimmed.startsWith(FILE) && trimmed.length() > FILE.length())
            {
                sources.add(FileDiscovery.of(Path.of(trimmed.substring(FILE.length()))));
            }
            else if (trimmed.startsWith(DNS))
            {
                sources.add(dns(trimmed));
            }
            else if (AddressLiteral.parse(trimmed, 1) != null || HostNames.hasHostName(trimmed))
            {
                rawAddresses.add(trimmed);
            }
            else if (!trimmed.isEmpty() && !JDBC.equals(trimmed))
            {
                throw new IllegalArgumentException("'" + trimmed + "' is not a valid discovery entry. Expected " +
                    "host:port, [v6]:port, jdbc, file:PATH, dns:NAME:PORT or dns:SERVICE.");
            }
        }

        if (!rawAddresses.isEmpty())
        {
            sources.add(0, StaticDiscovery.of(rawAddresses.toArray(new String[0])));
        }
        return sources;
    }

    /**
     * Parses the address that this node is configured to advertise to its peers.
     *
     * @return an {@link AddressSource} that resolves the address to IP addresses. If the text is empty, the source
     *     provides no addresses.
     * @throws IllegalArgumentException if the text is neither <code>host:port</code> nor <code>[v6]:port</code>.
     */
    public static AddressSource parseAdvertised(final String text)
    {
        if (text.isEmpty())
        {
            return StaticDiscovery.of();
        }
        if (AddressLiteral.parse(text, 1) == null && !HostNames.hasHostName(text))
        {
            throw new IllegalArgumentException(
                "'" + text + "' is not a valid address. Expected host:port or [v6]:port.");
        }
        return StaticDiscovery.of(text);
    }

    private static AddressSource dns(final String entry)
    {
        final String name = entry.substring(DNS.length());
        final int colon = name.indexOf(':');
        if (colon < 0 && AddressLiteral.isName(name, name.length()))
        {
            return DnsDiscovery.ofService(name);
        }
        if (HostNames.hasHostName(name))
        {
            return DnsDiscovery.of(name.substring(0, colon), AddressLiteral.parsePort(name, colon + 1));
        }

        throw new IllegalArgumentException(
            "'" + entry + "' is not a valid DNS discovery entry. Expected dns:NAME:PORT or dns:SERVICE.");
    }
}
