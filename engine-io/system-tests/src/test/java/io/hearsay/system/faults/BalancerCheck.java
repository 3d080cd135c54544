package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.system.faults.ExitCluster.Node;
import io.hearsay.system.support.Namespace;
import io.hearsay.system.support.SwitchedNetwork;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.system.faults.ExitCluster.PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs four nodes whose only seed is a load balancer in front of all four hosts. With TCP, that is a round-robin proxy.
 * With UDP, it is a service address that selects a random host for each flow, as kube-proxy does. Neither knows which
 * of the nodes are running.
 */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class BalancerCheck
{
    private static final int SIZE = 4;
    private static final String SERVICE_IP = "10.9.0.1";
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final List<Node> nodes = new ArrayList<>();
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;
    private ExitCluster cluster;

    @AfterEach
    void close()
    {
        CloseHelper.close(cluster);
    }

    @ParameterizedTest
    @CsvSource({"udp,false", "tcp,false", "udp,true", "tcp,true"})
    void shouldFormOneClusterIfAllNodesStartTogether(final String transport, final boolean hasCertificates)
        throws IOException
    {
        createBalancer(transport, hasCertificates);

        for (int host = 0; host < SIZE; host++)
        {
            nodes.add(cluster.start(host));
        }

        assertOneCluster(transport + (hasCertificates ? ", certificates" : ", shared key") + ", started together");
    }

    @ParameterizedTest
    @CsvSource({"udp,false", "tcp,false", "udp,true", "tcp,true"})
    void shouldNotRunALaterNodeWithoutTheExistingTables(final String transport, final boolean hasCertificates)
        throws IOException
    {
        createBalancer(transport, hasCertificates);
        final String description = transport + (hasCertificates ? ", certificates" : ", shared key");
        nodes.add(cluster.start(0));
        assertOneCluster(description + ", first node");
        nodes.get(0).call("put");

        for (int host = 1; host < SIZE; host++)
        {
            nodes.add(cluster.start(host));

            assertOneCluster(description + ", node " + (host + 1));
            assertTrue(RealTime.await(() -> !"not ready".equals(latestValueWhenReady()), LIMIT));
            assertEquals("value", latestValueWhenReady());
        }
    }

    private String latestValueWhenReady()
    {
        return nodes.get(nodes.size() - 1).call("value when ready");
    }

    /** Prints the times from the start of the last node until the nodes form one cluster, and until all are running. */
    private void assertOneCluster(final String description)
    {
        nodes.forEach(Node::address);
        final long startNs = RealTime.nowNs();
        assertTrue(
            RealTime.await(() -> nodes.stream().allMatch(node -> node.number("members") == nodes.size()), LIMIT),
            () -> description + ": " + states());
        final long joinedNs = RealTime.nowNs();
        ExitCluster.awaitRunning(nodes);
        System.out.printf(
            "%s: one cluster after %d ms, running after %d ms%n", description,
            TimeUnit.NANOSECONDS.toMillis(joinedNs - startNs),
            TimeUnit.NANOSECONDS.toMillis(RealTime.nowNs() - startNs));
    }

    private List<String> states()
    {
        return nodes.stream().map(node -> node.call("state")).toList();
    }

    private void createBalancer(final String transport, final boolean hasCertificates) throws IOException
    {
        cluster = new ExitCluster(directory, transport, hasCertificates);
        cluster.seed(SERVICE_IP + ":" + PORT);
        final SwitchedNetwork network = cluster.createHosts(SIZE);
        final Namespace router = network.router(0);
        if ("tcp".equals(transport))
        {
            router.ip("link set lo up", "address add " + SERVICE_IP + "/32 dev lo");
            cluster.startProxy(router, SERVICE_IP + ":" + PORT,
                IntStream.range(0, SIZE).mapToObj(host -> network.address(host) + ":" + PORT).toList());
            return;
        }

        // A host drops a packet with its own source address, so a flow that returns to its sender is masqueraded.
        final String backends = IntStream.range(0, SIZE)
            .mapToObj(host -> host + " : " + network.address(host)).collect(Collectors.joining(", "));
        final String hairpins = IntStream.range(0, SIZE)
            .mapToObj(host -> network.address(host) + " . " + network.address(host)).collect(Collectors.joining(", "));
        router.run("nft 'table ip service { " +
            "chain prerouting { type nat hook prerouting priority -100; ip daddr " + SERVICE_IP + " udp dport " + PORT +
            " dnat to numgen random mod " + SIZE + " map { " + backends + " }; }; " +
            "chain postrouting { type nat hook postrouting priority 100; ip saddr . ip daddr { " + hairpins +
            " } masquerade; }; }'");
    }
}
