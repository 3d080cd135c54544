package io.hearsay.internal.discovery;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.spi.SeedList;
import org.junit.jupiter.api.Test;

class StaticDiscoveryTest
{
    private final Map<String, InetAddress[]> names = new HashMap<>();
    private final List<Throwable> errors = new ArrayList<>();

    @Test
    void shouldReturnLiteralsAndInvalidEntriesUnchanged()
    {
        final String[] raw = {"10.0.0.6:7400", "[::1]:7400", "", "garbage", "10.0.0.256:7400", "host.example:0"};
        final StaticDiscovery discovery = new StaticDiscovery(StaticDiscoveryTest::failLookup, raw);
        assertArrayEquals(raw, addresses(discovery));
        assertEquals(0, discovery.refreshIntervalNs());
    }

    @Test
    void shouldResolveHostNamesOnEveryCall()
    {
        names.put("host.example", new InetAddress[]{Hosts.of("10.0.0.7"), Hosts.of("fd00::7")});
        final StaticDiscovery discovery = new StaticDiscovery(this::lookUp, "10.0.0.6:7400", "host.example:7401");
        assertArrayEquals(
            new String[]{"10.0.0.6:7400", "10.0.0.7:7401", "[fd00::7]:7401"}, addresses(discovery));

        names.put("host.example", new InetAddress[]{Hosts.of("10.0.0.8")});
        assertArrayEquals(new String[]{"10.0.0.6:7400", "10.0.0.8:7401"}, addresses(discovery));
        assertEquals(StaticDiscovery.NAMES_REFRESH_INTERVAL_NS, discovery.refreshIntervalNs());
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldSkipAndReportUnresolvedName()
    {
        final StaticDiscovery discovery = new StaticDiscovery(this::lookUp, "host.example:7400", "10.0.0.6:7400");
        assertArrayEquals(new String[]{"10.0.0.6:7400"}, addresses(discovery));
        assertEquals(1, errors.size());
    }

    @Test
    void shouldKeepPreviousResultWhileLookupFails()
    {
        names.put("host.example", new InetAddress[]{Hosts.of("10.0.0.7")});
        final StaticDiscovery discovery = new StaticDiscovery(this::lookUp, "host.example:7400");
        addresses(discovery);
        assertEquals(List.of(), errors);
        names.clear();
        assertArrayEquals(new String[]{"10.0.0.7:7400"}, addresses(discovery));
        assertEquals(1, errors.size());
    }

    @Test
    void shouldExplainUnknownHost()
    {
        new StaticDiscovery(StaticDiscoveryTest::failLookup, "host.example:7400").lookUp(errors::add);
        assertEquals(
            "host.example was not found in DNS. Check the name. The lookup will be retried.",
            errors.get(0).getMessage());
    }

    @Test
    void shouldRemoveDuplicateAddresses()
    {
        names.put("host.example", new InetAddress[]{Hosts.of("10.0.0.7")});
        final StaticDiscovery discovery = new StaticDiscovery(this::lookUp, "10.0.0.7:7400", "host.example:7400");
        assertArrayEquals(new String[]{"10.0.0.7:7400"}, addresses(discovery));
    }

    @Test
    void shouldCopyAddressArray()
    {
        final String[] raw = {"10.0.0.6:7400"};
        final StaticDiscovery discovery = StaticDiscovery.of(raw);
        raw[0] = "10.0.0.7:7400";
        assertArrayEquals(new String[]{"10.0.0.6:7400"}, addresses(discovery));
        assertEquals(0, addresses(StaticDiscovery.of()).length);
    }

    @Test
    void shouldProvideKnownAddressesBeforeEachLookup()
    {
        final List<SeedList> partial = new ArrayList<>();
        final List<SeedList> beforeLookups = new ArrayList<>();
        final NameLookup lookup = name ->
        {
            beforeLookups.add(partial.get(partial.size() - 1));
            return new InetAddress[]{Hosts.of("10.0.0.7")};
        };
        new StaticDiscovery(lookup, "a.example:1", "b.example:2", "10.0.0.6:3").lookUp(errors::add, partial::add);

        assertEquals(
            List.of(
                new SeedList(List.of("10.0.0.6:3"), false, 0, 2, false),
                new SeedList(List.of("10.0.0.7:1", "10.0.0.6:3"), false, 0, 1, false)),
            beforeLookups);
    }

    @Test
    void shouldRejectNull()
    {
        assertThrows(NullPointerException.class, () -> StaticDiscovery.of("10.0.0.6:7400", null));
    }

    private String[] addresses(final StaticDiscovery discovery)
    {
        return discovery.lookUp(errors::add).addresses().toArray(String[]::new);
    }

    private InetAddress[] lookUp(final String name) throws UnknownHostException
    {
        final InetAddress[] found = names.get(name);
        return found == null ? failLookup(name) : found;
    }

    private static InetAddress[] failLookup(final String name) throws UnknownHostException
    {
        throw new UnknownHostException(name);
    }
}
