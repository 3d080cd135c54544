package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.hearsay.system.support.SwitchedNetwork;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Checks on real processes that two nodes with the default bind address reconnect after both get new addresses. */
@Tag("long")
class AddressChangeCheck
{
    @Test
    void shouldReconnectTwoNodesThatGetNewAddresses(@TempDir final Path directory) throws IOException
    {
        final Optional<String> unavailableReason = Deployment.unavailableReason();
        assumeTrue(unavailableReason.isEmpty(), unavailableReason::get);
        try (Deployment deployment = new Deployment(directory, false, System.out))
        {
            deployment.prepare();
            final SwitchedNetwork network = deployment.network();
            final List<NodeProcess> nodes = List.of(deployment.start(0), deployment.start(1), deployment.start(2));
            final NodeProcess b = nodes.get(1);
            final NodeProcess c = nodes.get(2);
            awaitAddresses(nodes, "[10.0.0.2:7400, 10.0.1.2:7400, 10.0.2.2:7400]");
            nodes.forEach(node -> node.call("probe listen"));
            b.call("probe small " + c);
            awaitRequests(b); // The traffic makes the nodes connect their sockets.

            network.host(1).ip("address flush dev eth0");
            network.host(2).ip("address flush dev eth0");
            RealTime.pass(ofSeconds(2));
            assertTrue(b.call("addresses").contains("10.0.1.2:7400"), "The node should not advertise loopback.");
            network.host(1).ip("address add 10.0.1.22/24 dev eth0", "route add default via 10.0.1.1");
            network.host(2).ip("address add 10.0.2.33/24 dev eth0", "route add default via 10.0.2.1");

            awaitAddresses(nodes, "[10.0.0.2:7400, 10.0.1.22:7400, 10.0.2.33:7400]");
            awaitRequests(b);
            for (int host = 1; host < nodes.size(); host++)
            {
                final String sockets = network.host(host).run("ss -Hun src " + network.address(host));
                assertEquals("", sockets, "No socket should be connected from the old address.");
            }
        }
    }

    private static void awaitAddresses(final List<NodeProcess> nodes, final String expected)
    {
        RealTime.await(() -> nodes.stream().allMatch(node -> node.call("addresses").equals(expected)), ofSeconds(20));
        nodes.forEach(node -> assertEquals(expected, node.call("addresses"), node::toString));
    }

    private static void awaitRequests(final NodeProcess node)
    {
        node.call("probe reset request");
        assertTrue(
            RealTime.await(() -> Long.parseLong(node.call("probe request").split(" ")[0]) >= 100, ofSeconds(20)),
            "The requests should succeed.");
    }
}
