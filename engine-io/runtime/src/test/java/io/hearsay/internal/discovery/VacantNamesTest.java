package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.spi.SeedList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests which names of a StatefulSet count as vacant, against a DNS server on the loopback interface. */
@Tag("ci")
class VacantNamesTest implements NameLookup
{
    private static final List<String> FIRST_POD = List.of("10.0.0.6:7400");

    private final Map<String, String> resolvable = new HashMap<>(Map.of("pod-0.svc", "10.0.0.6"));
    private final List<Throwable> errors = new ArrayList<>();
    private final StaticDiscovery pods =
        new StaticDiscovery(this, "pod-0.svc:7400", "pod-1.svc:7400", "pod-2.svc:7400");
    private NameServer server;
    private Path configuration;

    @BeforeEach
    void open(@TempDir final Path directory) throws IOException
    {
        server = new NameServer();
        configuration = Files.writeString(
            directory.resolve("resolv.conf"),
            "# A comment\n\ndomain old.example\nsearch ns.svc.cluster.local\tcluster.local. .\noptions ndots:5\n");
    }

    @AfterEach
    void close() throws IOException
    {
        server.close();
    }

    @Test
    void shouldCountNamesThatDoNotExistAsVacant()
    {
        assertEquals(new SeedList(FIRST_POD, false, 2, 0, true), pods.lookUp(errors::add));
        assertEquals("pod-1.svc" + HostNames.NOT_FOUND + DnsQuery.READINESS_ADVICE, errors.get(0).getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"pod-1.svc.ns.svc.cluster.local", "pod-1.svc.cluster.local", "pod-1.svc"})
    void shouldCountNameAsUnknownIfItExistsInAnySearchDomain(final String qualifiedName)
    {
        server.host(qualifiedName, "10.0.0.7"); // The JDK still has the failure in its cache.
        assertEquals(new SeedList(FIRST_POD, false, 1, 1, false), pods.lookUp(errors::add));
    }

    @Test
    void shouldCountNameAsUnknownIfOneSearchDomainFails()
    {
        server.fail("pod-1.svc.cluster.local");
        assertEquals(new SeedList(FIRST_POD, false, 1, 1, false), pods.lookUp(errors::add));
        assertTrue(errors.get(0).getMessage().contains("pod-1.svc.cluster.local. cannot be"), errors::toString);
    }

    @ParameterizedTest
    @ValueSource(ints = {NameServer.SERVER_FAILURE, NameServer.REFUSED})
    void shouldCountVacantNamesAsUnknownOnceServerFails(final int responseCode)
    {
        pods.lookUp(errors::add);
        server.responseCode(responseCode);
        assertEquals(new SeedList(FIRST_POD, false, 0, 2, false), pods.lookUp(errors::add));
    }

    @Test
    void shouldCountNamesAsUnknownIfServerDoesNotRespond() throws IOException
    {
        server.close();
        assertEquals(new SeedList(FIRST_POD, false, 0, 2, false), pods.lookUp(errors::add));
    }

    @Test
    void shouldCountNamesAsUnknownWithoutResolverConfiguration() throws IOException
    {
        Files.delete(configuration);
        assertEquals(new SeedList(FIRST_POD, false, 0, 2, false), pods.lookUp(errors::add));
    }

    @Test
    void shouldKeepAddressesOfNameThatNoLongerExists()
    {
        pods.lookUp(errors::add);
        resolvable.clear();
        assertEquals(new SeedList(FIRST_POD, false, 2, 0, false), pods.lookUp(errors::add));
    }

    @Test
    void shouldNotCacheVacantNameOfDnsSource()
    {
        final DnsDiscovery service = new DnsDiscovery("svc", 7_400, new DnsQuery(server.address()), this, 1, () -> 0);
        assertEquals(new SeedList(List.of(), false, 1, 0, true), service.lookUp(errors::add));
        resolvable.put("svc", "10.0.0.6");
        assertEquals(SeedList.of("10.0.0.6:7400"), service.lookUp(errors::add));
    }

    @Test
    void shouldNotSearchForAbsoluteName() throws IOException
    {
        server.fail("pod-1.example.cluster.local");
        assertTrue(isNonexistent("pod-1.example."));
    }

    @Test
    void shouldNotTrustDnsServerAboutMulticastName() throws IOException
    {
        assertFalse(isNonexistent("laptop.local"));
        assertTrue(isNonexistent("pod-1.svc.ns.svc.cluster.local"));
    }

    @Override
    public InetAddress[] lookUp(final String name) throws UnknownHostException
    {
        if (!resolvable.containsKey(name))
        {
            throw new UnknownHostException(name);
        }
        return new InetAddress[]{Hosts.of(resolvable.get(name))};
    }

    @Override
    public boolean isNonexistent(final String name) throws IOException
    {
        return new SystemResolver(new DnsQuery(server.address()), configuration).isNonexistent(name);
    }
}
