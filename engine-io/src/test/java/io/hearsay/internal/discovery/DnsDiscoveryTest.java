package io.hearsay.internal.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests DNS discovery against a DNS server on the loopback interface.
 */
class DnsDiscoveryTest
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final List<Throwable> errors = new ArrayList<>();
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
        server.hosts("nodes.example", "10.0.0.6", "10.0.0.7", "fd00::7");
        assertEquals(
            Set.of("10.0.0.6:7400", "10.0.0.7:7400", "[fd00::7]:7400"), resolve(discovery("nodes.example", 7_400)));
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldFindAllTargetsOfAService() throws IOException
    {
        server.hosts("a.example", "10.0.0.6");
        server.hosts("b.example", "10.0.0.7", "fd00::7");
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
    void shouldFallBackToTcpForTruncatedResponse()
    {
        final String[] many = new String[1_000];
        for (int i = 0; i < many.length; i++)
        {
            many[i] = "10.0." + (i >> 8) + "." + (i & 0xFF);
        }
        server.hosts("many.example", many);
        assertEquals(1_000, resolve(discovery("many.example", 7_400)).size());
    }

    @Test
    void shouldCacheResultForRefreshInterval()
    {
        final DnsDiscovery discovery = discovery("nodes.example", 7_400);
        server.hosts("nodes.example", "10.0.0.6");
        assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
        final int queryCount = server.queryCount();
        server.hosts("nodes.example", "10.0.0.7");
        nowNs += INTERVAL_NS - 1;
        assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
        assertEquals(queryCount, server.queryCount());
        nowNs++;
        assertEquals(Set.of("10.0.0.7:7400"), resolve(discovery));
    }

    @Test
    void shouldKeepPreviousResultWhileLookupFails()
    {
        final DnsDiscovery discovery = discovery("nodes.example", 7_400);
        server.hosts("nodes.example", "10.0.0.6");
        assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
        final int[] codes = {NameServer.SERVER_FAILURE, NameServer.NO_SUCH_NAME};
        for (int i = 0; i < codes.length; i++)
        {
            server.responseCode(codes[i]);
            nowNs += INTERVAL_NS;
            assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
            assertEquals(i + 1, errors.size());
            assertTrue(errors.get(i).getMessage().startsWith("nodes.example "), errors.get(i).getMessage());
        }

        server.responseCode(NameServer.NO_ERROR);
        server.hosts("nodes.example");
        nowNs += RETRY_NS;
        assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery), "An empty response must count as a failure.");
        assertEquals(
            "nodes.example has no A or AAAA records in DNS. Check hearsay.discovery.", errors.get(2).getMessage());
        server.hosts("nodes.example", "10.0.0.8");
        nowNs += RETRY_NS;
        assertEquals(Set.of("10.0.0.8:7400"), resolve(discovery), "A failed lookup must be retried early.");
    }

    @ParameterizedTest
    @ValueSource(ints = {NameServer.A, NameServer.AAAA})
    void shouldUsePartialResultWhenOneAddressFamilyFails(final int failedType)
    {
        final boolean isV4 = failedType == NameServer.AAAA;
        server.hosts("nodes.example", "10.0.0.6", "fd00::6");
        server.failType(failedType);
        final DnsDiscovery discovery = discovery("nodes.example", 7_400);
        assertEquals(
            Set.of(isV4 ? "10.0.0.6:7400" : "[fd00::6]:7400"), resolve(discovery),
            "The first lookup must return a partial result.");
        assertEquals(1, errors.size());
        assertTrue(errors.get(0).getMessage().startsWith("nodes.example cannot be resolved"), errors.toString());

        server.failType(0);
        nowNs += RETRY_NS;
        assertEquals(Set.of("10.0.0.6:7400", "[fd00::6]:7400"), resolve(discovery));
        server.failType(failedType);
        for (int i = 7; i < 10; i++)
        {
            server.hosts("nodes.example", "10.0.0." + i, "fd00::" + i);
            nowNs += INTERVAL_NS;
            assertEquals(
                isV4 ? Set.of("10.0.0." + i + ":7400", "[fd00::6]:7400") :
                    Set.of("10.0.0.6:7400", "[fd00::" + i + "]:7400"),
                resolve(discovery),
                "The failed address family must keep its previous addresses.");
        }
        assertEquals(4, errors.size());
        server.failType(0);
        server.hosts("nodes.example", "10.0.0.9");
        nowNs += RETRY_NS;
        assertEquals(Set.of("10.0.0.9:7400"), resolve(discovery), "A name may have only IPv4 addresses.");
    }

    @Test
    void shouldKeepTargetsWhileSrvLookupFails() throws IOException
    {
        server.hosts("a.example", "10.0.0.6");
        server.service("_hearsay._udp.example", "a.example:7400");
        final DnsDiscovery discovery = discovery("_hearsay._udp.example", 0);
        resolve(discovery);
        server.service("_hearsay._udp.example");
        nowNs += INTERVAL_NS;
        assertEquals(Set.of("10.0.0.6:7400"), resolve(discovery));
        assertEquals(
            "_hearsay._udp.example has no usable SRV records in DNS. Check hearsay.discovery.",
            errors.get(0).getMessage());
        assertEquals(1, errors.size());
    }

    @Test
    void shouldReportUnresponsiveDnsServer() throws IOException
    {
        server.close();
        assertEquals(Set.of(), resolve(discovery("nodes.example", 7_400)));
        assertTrue(errors.get(0).getMessage().startsWith("nodes.example cannot be resolved"), errors.toString());
    }

    @Test
    void shouldNotCacheFailureAsEmptyResult()
    {
        final DnsDiscovery discovery = discovery("nodes.example", 7_400);
        server.responseCode(NameServer.SERVER_FAILURE);
        resolve(discovery);
        resolve(discovery);
        assertEquals(2, errors.size());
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
        return new DnsDiscovery(name, port, server.address(), INTERVAL_NS, () -> nowNs);
    }

    private Set<String> resolve(final DnsDiscovery discovery)
    {
        return Set.of(discovery.addresses(errors::add));
    }
}
