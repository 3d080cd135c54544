package io.hearsay.internal.discovery;

import java.net.InetAddress;

import io.hearsay.internal.net.AddressLiteral;

/**
 * Creates IP addresses for tests without a DNS lookup.
 */
final class Hosts
{
    private Hosts()
    {
    }

    static InetAddress of(final String literal)
    {
        return AddressLiteral.parse(literal.indexOf(':') < 0 ? literal + ":1" : "[" + literal + "]:1", 1).getAddress();
    }
}
