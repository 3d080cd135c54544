package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.NullMarked;

/**
 * Resolves host names as the operating system does. The JDK throws the same exception for a name that does not exist as
 * for an unreachable DNS server, so this class queries the server directly to distinguish them. Thread-safe.
 */
@NullMarked
final class SystemResolver implements NameLookup
{
    static final SystemResolver INSTANCE = new SystemResolver(new DnsQuery(null), Path.of("/etc/resolv.conf"));

    private final DnsQuery query;
    private final Path configuration;

    /** @param configuration the file with the search list, in the format of <code>resolv.conf(5)</code>. */
    SystemResolver(final DnsQuery query, final Path configuration)
    {
        this.query = query;
        this.configuration = configuration;
    }

    @Override
    public InetAddress[] lookUp(final String name) throws IOException
    {
        return InetAddress.getAllByName(name);
    }

    @Override
    public boolean isNonexistent(final String name) throws IOException
    {
        // A DNS server knows nothing about the JDK's hosts file, or about multicast DNS (RFC 6762).
        final boolean isOutsideDns =
            System.getProperty("jdk.net.hosts.file") != null || name.matches("(?i)[^.]+\\.local\\.?");
        if (isOutsideDns || !Files.isReadable(configuration))
        {
            return false;
        }

        for (final String candidate : candidates(name))
        {
            if (query.exists(candidate))
            {
                return false;
            }
        }
        return true;
    }

    /** Returns every fully qualified name that the system may try. The option ndots affects only their order. */
    private List<String> candidates(final String name) throws IOException
    {
        final List<String> candidates = new ArrayList<>();
        if (!name.endsWith("."))
        {
            searchDomains().forEach(domain -> candidates.add(name + "." + domain));
        }
        candidates.add(name);
        return candidates;
    }

    private List<String> searchDomains() throws IOException
    {
        List<String> domains = List.of();
        for (final String line : Files.readAllLines(configuration, StandardCharsets.ISO_8859_1))
        {
            final List<String> words = List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+"));
            if ("search".equals(words.get(0)) || "domain".equals(words.get(0)))
            {
                domains = words.subList(1, words.size()); // The last such line applies.
            }
        }
        return domains.stream().filter(domain -> !".".equals(domain)).toList();
    }
}
