package io.hearsay.internal.net;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/**
 * Parses and formats literal socket addresses such as <code>10.0.0.5:7400</code>, <code>[::1]:7400</code> and
 * <code>[fe80::1%eth0]:7400</code>. Parsing is strict and never performs a DNS lookup. IPv6 syntax follows RFC 4291
 * §2.2, scopes follow RFC 4007 §11, and formatting follows RFC 5952. Thread-safe.
 */
public final class AddressLiteral
{
    private static final int V4_LENGTH = 4;
    private static final int V6_LENGTH = 16;
    private static final int MAX_OCTET = 255;
    private static final int MAX_PORT = 65_535;
    private static final Pattern V6_HOST = Pattern.compile("[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){1,8}([0-9.]+)?");

    private AddressLiteral()
    {
    }

    /** Parses a literal address. Returns null if the text is invalid or the port is below <code>minPort</code>. */
    public static InetSocketAddress parse(final String text, final int minPort)
    {
        final int colon = portColon(text);
        if (colon < 0)
        {
            return null;
        }

        final int port = parsePort(text, colon + 1);
        if (port < minPort)
        {
            return null;
        }

        final InetAddress host = parseHost(text.substring(0, colon));
        return host == null ? null : new InetSocketAddress(host, port);
    }

    /** Returns the index of the colon between the host and the port, or -1 if either is missing. */
    public static int portColon(final String text)
    {
        if (text == null)
        {
            return -1;
        }

        final int colon = text.lastIndexOf(':');
        if (colon < 1 || colon == text.length() - 1)
        {
            return -1;
        }

        final boolean isWhole = text.charAt(0) == '[' ?
            colon > 2 && text.charAt(colon - 1) == ']' : text.indexOf(':') == colon;
        return isWhole ? colon : -1;
    }

    /**
     * Returns true if the host part of a <code>host:port</code> string has the syntax of a host name. Returns false if
     * the host's last dot-separated label is numeric, as in the mistyped IP address <code>10.0.0.256</code>.
     */
    public static boolean isName(final String text, final int colon)
    {
        boolean isNumber = true;
        for (int i = 0; i < colon; i++)
        {
            final char c = text.charAt(i);
            final boolean isDigit = c >= '0' && c <= '9';
            final boolean isLetter = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z';
            if (!isDigit && !isLetter && c != '.' && c != '-' && c != '_')
            {
                return false;
            }
            isNumber = c == '.' ? isNumber || i < colon - 1 : isNumber && isDigit;
        }

        return !isNumber;
    }

    /** Parses a decimal port number without leading zeros. Returns -1 if the text is not a valid port. */
    public static int parsePort(final String text, final int start)
    {
        return parseDecimal(text, start, text.length(), MAX_PORT);
    }

    public static String format(final InetSocketAddress address)
    {
        final InetAddress host = address.getAddress();
        return (host instanceof Inet6Address v6 ? "[" + formatV6(v6) + "]" : host.getHostAddress()) +
            ":" + address.getPort();
    }

    /** Parses an IPv4 address or a bracketed IPv6 address, or returns null. It never queries DNS. */
    private static InetAddress parseHost(final String text)
    {
        try
        {
            return text.charAt(0) == '[' ? parseV6(text) : parseV4(text);
        }
        catch (final UnknownHostException ignore)
        {
            return null;
        }
    }

    private static InetAddress parseV4(final String text) throws UnknownHostException
    {
        final byte[] octets = new byte[V4_LENGTH];
        int start = 0;
        for (int i = 0; i < octets.length; i++)
        {
            final int end = i < octets.length - 1 ? text.indexOf('.', start) : text.length();
            final int octet = parseDecimal(text, start, end, MAX_OCTET);
            if (octet < 0)
            {
                return null;
            }
            octets[i] = (byte)octet;
            start = end + 1;
        }
        return InetAddress.getByAddress(octets);
    }

    /** Checks the syntax first, because the JDK would treat other text as a host name. */
    private static InetAddress parseV6(final String text) throws UnknownHostException
    {
        final int percent = text.indexOf('%');
        if (!V6_HOST.matcher(text.substring(1, percent < 0 ? text.length() - 1 : percent)).matches())
        {
            return null;
        }

        final InetAddress address = InetAddress.getByName(text);
        final boolean isScoped = address instanceof Inet6Address v6 && v6.isLinkLocalAddress() && v6.getScopeId() > 0;
        return percent < 0 || isScoped ? address : null;
    }

    private static int parseDecimal(final String text, final int start, final int end, final int max)
    {
        if (end <= start || end - start > 5 || text.charAt(start) == '0' && end - start > 1)
        {
            return -1;
        }

        int value = 0;
        for (int i = start; i < end; i++)
        {
            final char c = text.charAt(i);
            if (c < '0' || c > '9')
            {
                return -1;
            }
            value = value * 10 + (c - '0');
        }

        return value > max ? -1 : value;
    }

    private static String formatV6(final Inet6Address address)
    {
        final byte[] bytes = address.getAddress();
        final int[] groups = new int[V6_LENGTH / 2];
        for (int i = 0; i < groups.length; i++)
        {
            groups[i] = (bytes[2 * i] & 0xFF) << 8 | bytes[2 * i + 1] & 0xFF;
        }

        int gapStart = groups.length;
        int gapLength = 1;
        for (int i = 0, zeros = 0; i < groups.length; i++)
        {
            zeros = groups[i] == 0 ? zeros + 1 : 0;
            if (zeros > gapLength)
            {
                gapLength = zeros;
                gapStart = i - zeros + 1;
            }
        }

        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < groups.length; i++)
        {
            if (i == gapStart)
            {
                text.append("::");
                i += gapLength - 1;
            }
            else
            {
                text.append(i == 0 || i == gapStart + gapLength ? "" : ":").append(Integer.toHexString(groups[i]));
            }
        }

        final String host = address.getHostAddress();
        final int percent = host.indexOf('%');
        return percent < 0 ? text.toString() : text + host.substring(percent);
    }
}
