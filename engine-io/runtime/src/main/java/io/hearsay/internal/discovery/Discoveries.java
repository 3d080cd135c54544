package io.hearsay.internal.discovery;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.net.AddressLiteral;
import org.jspecify.annotations.Nullable;

/**
 * Parses the <code>hearsay.discovery</code> option, which is a comma-separated list. Each entry is
 * <code>host:port</code>, <code>[v6]:port</code>, <code>file:PATH</code>, <code>dns:NAME:PORT</code> or
 * <code>dns:SERVICE</code>. The port of an address is optional.
 */
public final class Discoveries
{
    /** The entry for JDBC discovery. The parser skips it, because that source needs a running node. */
    public static final String JDBC = "jdbc";

    private static final String FILE = "file:";
    private static final String DNS = "dns:";
    private static final int DEFAULT_PORT = AddressLiteral.parse(EngineProperty.BIND.defaultValue(), 1).getPort();
    /** Exceeds the limit of RFC 1035 §2.3.4. A line of a key file does, and must not be sent to a DNS server. */
    private static final Pattern OVERLONG_LABEL = Pattern.compile("[^.]{64}");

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
            if (trimmed.isEmpty() || JDBC.equalsIgnoreCase(trimmed))
            {
                continue;
            }

            final String seed = seed(trimmed);
            if (hasPrefix(trimmed, FILE) && trimmed.length() > FILE.length())
            {
                sources.add(FileDiscovery.of(Path.of(trimmed.substring(FILE.length()).strip())));
            }
            else if (hasPrefix(trimmed, DNS))
            {
                sources.add(dns(trimmed));
            }
            else if (seed != null)
            {
                rawAddresses.add(seed);
            }
            else
            {
                throw new IllegalArgumentException("'" + trimmed + "' is not a valid discovery entry. Expected " +
                    "host, host:port, [v6], [v6]:port, jdbc, file:PATH, dns:NAME:PORT or dns:SERVICE.");
            }
        }

        if (!rawAddresses.isEmpty())
        {
            sources.add(0, StaticDiscovery.of(rawAddresses.toArray(new String[0])));
        }
        return sources;
    }

    /**
     * Returns the address of a seed as <code>host:port</code> or <code>[v6]:port</code>, with the default port if the
     * text has none. Returns null if the text is not an address.
     */
    public static @Nullable String seed(final String text)
    {
        if (isAddress(text))
        {
            return text;
        }

        final String completed = text + ":" + DEFAULT_PORT;
        return isAddress(completed) && !OVERLONG_LABEL.matcher(text).find() ? completed : null;
    }

    /**
     * Parses the address that this node is configured to advertise to its peers.
     *
     * @return an {@link AddressSource} that resolves the address to IP addresses. If the text is empty, the source
     *     provides no addresses.
     * @throws IllegalArgumentException if the text is neither <code>host:port</code> nor <code>[v6]:port</code>, or
     *     does not identify one host.
     */
    public static AddressSource parseAdvertised(final String text)
    {
        if (text.isEmpty())
        {
            return StaticDiscovery.of();
        }
        if (!isAddress(text))
        {
            throw new IllegalArgumentException(
                "'" + text + "' is not a valid address. Expected host:port or [v6]:port.");
        }

        final InetSocketAddress literal = AddressLiteral.parse(text, 1);
        if (literal != null && (literal.getAddress().isAnyLocalAddress() || literal.getAddress().isMulticastAddress()))
        {
            throw new IllegalArgumentException("other nodes cannot reach this node at a wildcard or multicast " +
                "address. Use an address of this host, or remove the option to let the node select one.");
        }
        return StaticDiscovery.of(text);
    }

    private static boolean isAddress(final String text)
    {
        return AddressLiteral.parse(text, 1) != null || HostNames.hasHostName(text);
    }

    private static boolean hasPrefix(final String entry, final String prefix)
    {
        return entry.regionMatches(true, 0, prefix, 0, prefix.length());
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
