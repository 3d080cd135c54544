package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.hearsay.internal.core.spi.SeedList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests DNS discovery against a DNS server on the loopback interface.
 */
class DnsDiscoveryTest
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final List<Throwable> errors = new ArrayList<>();
    private final Map<String, InetAddress[]> hosts = new HashMap<>();
    private NameServer server;
    private long nowNs;

    @BeforeEach
    void open() throws IOException
    {
        server = new NameServer();
    }

    @AfterEach
    void close() throws IOException
    {
        server.close();
    }

    @Test
    void shouldFindAllAddressesOfAName()
    {
        hosts("nodes.example", "10.0.0.6", "10.0.0.7", "fd00::7");
        assertEquals(
            Set.of("10.0.0.6:7400", "10.0.0.7:7400", "[fd00::7]:7400"), resolve(discovery("nodes.example", 7_400)));
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldFindAllTargetsOfAService() throws IOException
    {
        hosts("a.example", "10.0.0.6");
        hosts("b.example", "10.0.0.7", "fd00::7");
        server.service("_hearsay._udp.example", "a.example:7400", "b.example:7401", "b.example:7402");
        final DnsDiscovery discovery = discovery("_hearsay._udp.example", 0);
        assertEquals(
            Set.of(
                "10.0.0.6:7400", "10.0.0.7:7401", "[fd00::7]:7401", "10.0.0.7:7402", "[fd00::7]:7402"),
            resolve(discovery));
        server.service("_hearsay._udp.example", "a.example:7403");
        nowNs += INTERVAL_NS;
        assertEquals(Set.of("10.0.0.6:7403"), resolve(discovery));
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldFallBackToTcpForTruncatedResponse() throws IOException
    {
        final String[] many = new String[1_000];
        for (int i = 0; i < many.length; i++)
        {
            many[i] = "a.example:" + (7_400 + i);
        }
        hosts("a.example", "10.0.0.6");
        server.service("many.example", many);
        assertEquals(1_000, resolve(discovery("many.example", 0)).size());
    }

    @Test
    void shouldCacheResultForRefreshInterval()
    {
        final DnsDiscovery discovery = discovery("nodes.example", 7_400);
        hosts("nodes.example", "10.0.0.6");
        assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
        hosts("nodes.example", "10.0.0.7");
        nowNs += INTERVAL_NS - 1;
        assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
        nowNs++;
        assertEquals(Set.of("10.0.0.7:7400"), resolve(discovery));
    }

    @Test
    void shouldKeepPreviousResultWhileLookupFails()
    {
        final DnsDiscovery discovery = discovery("nodes.example", 7_400);
        hosts("nodes.example", "10.0.0.6");
        assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
        hosts.clear();
        nowNs += INTERVAL_NS;
        assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
        assertEquals("nodes.example" + HostNames.NOT_FOUND + DnsQuery.READINESS_ADVICE, errors.get(0).getMessage());

        hosts("nodes.example", "10.0.0.8");
        nowNs += RETRY_NS;
        assertEquals(Set.of("10.0.0.8:7400"), resolve(discovery), "A failed lookup must be retried early.");
    }

    @Test
    void shouldSuggestThatServiceListsOnlyReadyPods()
    {
        assertEquals(Set.of(), resolve(discovery("limits", 7_400)));
        assertEquals(Set.of(), resolve(discovery("_gossip._udp.limits.example", 0)));

        assertEquals(2, errors.size());
        errors.forEach(error -> assertTrue(error.getMessage().contains("publishNotReadyAddresses: true")));
    }

    @Test
    void shouldKeepTargetsWhileSrvLookupFails() throws IOException
    {
        hosts("a.example", "10.0.0.6");
        server.service("_hearsay._udp.example", "a.example:7400");
        final DnsDiscovery discovery = discovery("_hearsay._udp.example", 0);
        resolve(discovery);
        server.service("_hearsay._udp.example");
        nowNs += INTERVAL_NS;
        assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
        assertEquals(
            "_hearsay._udp.example has no usable SRV records in DNS. Check hearsay.discovery." +
            DnsQuery.READINESS_ADVICE,
            errors.get(0).getMessage());
        for (final int code : new int[]{NameServer.SERVER_FAILURE, NameServer.NO_SUCH_NAME})
        {
            server.responseCode(code);
            assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
        }
        assertEquals(3, errors.size());
    }

    @Test
    void shouldReportUnresponsiveDnsServer() throws IOException
    {
        server.close();
        assertEquals(Set.of(), resolve(discovery("nodes.example", 0)));
        assertTrue(errors.get(0).getMessage().startsWith("nodes.example cannot be resolved"), errors.toString());
    }

    @Test
    void shouldNotCacheFailureAsEmptyResult()
    {
        final DnsDiscovery discovery = discovery("nodes.example", 7_400);
        resolve(discovery);
        resolve(discovery);
        assertEquals(2, errors.size());
    }

    @Test
    void shouldCountServiceAsUnknownUntilItHasTargets() throws IOException
    {
        final DnsDiscovery discovery = discovery("_hearsay._udp.example", 0);
        assertEquals(new SeedList(List.of(), false, 0, 1, false), discovery.lookUp(errors::add));

        hosts("a.example", "10.0.0.6");
        server.service("_hearsay._udp.example", "a.example:7400");
        assertEquals(SeedList.of("10.0.0.6:7400"), discovery.lookUp(errors::add));

        server.responseCode(NameServer.SERVER_FAILURE);
        nowNs += INTERVAL_NS;
        assertEquals(new SeedList(List.of("10.0.0.6:7400"), false, 0, 0, false), discovery.lookUp(errors::add));
    }

    @Test
    void shouldRejectInvalidPort()
    {
        assertThrows(IllegalArgumentException.class, () -> DnsDiscovery.of("a.example", 0));
        assertThrows(IllegalArgumentException.class, () -> DnsDiscovery.of("a.example", 65_536));
        assertEquals(RETRY_NS, DnsDiscovery.of("a.example", 7_400).refreshIntervalNs());
    }

    private DnsDiscovery discovery(final String name, final int port)
    {
        return new DnsDiscovery(name, port, new DnsQuery(server.address()), this::lookUp, INTERVAL_NS, () -> nowNs);
    }

    private void hosts(final String name, final String... literals)
    {
        hosts.put(name, Stream.of(literals).map(Hosts::of).toArray(InetAddress[]::new));
    }

    private InetAddress[] lookUp(final String name) throws UnknownHostException
    {
        if (!hosts.containsKey(name))
        {
            throw new UnknownHostException(name);
        }
        return hosts.get(name);
    }

    private Set<String> resolve(final DnsDiscovery discovery)
    {
        return Set.copyOf(discovery.lookUp(errors::add).addresses());
    }
}
