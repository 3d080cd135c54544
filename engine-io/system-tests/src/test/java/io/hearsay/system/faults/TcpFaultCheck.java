package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Checks on real processes that the faults that are peculiar to TCP do not make a healthy member fail. */
@Tag("long")
class TcpFaultCheck
{
    private static final int SIZE = 3;

    private final List<NodeProcess> nodes = new ArrayList<>();
    private Deployment deployment;

    @BeforeEach
    void start(@TempDir final Path directory) throws IOException
    {
        final Optional<String> unavailableReason = Deployment.unavailableReason();
        assumeTrue(unavailableReason.isEmpty(), unavailableReason::get);
        deployment = new Deployment(directory, false, System.out);
        deployment.prepare();
        for (int host = 0; host < SIZE; host++)
        {
            nodes.add(deployment.start(host, "-Dhearsay.transport=tcp"));
        }
        assertTrue(RealTime.await(this::isComplete, FaultRun.TIMEOUT));
        nodes.forEach(node -> node.call("probe listen"));
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(deployment);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAllMembersIfAFirewallDropsEveryEstablishedConnection(final boolean isBusy) throws IOException
    {
        if (isBusy)
        {
            nodes.get(0).call("probe small " + nodes.get(1));
        }
        RealTime.pass(ofSeconds(3));
        final List<String> ports = new ArrayList<>();
        for (int host = 0; host < SIZE; host++)
        {
            deployment.network().host(host).run("ss -Htn state established dport = :7400").lines()
                .forEach(line -> ports.add(line.split("\\s+")[2].replaceFirst(".*:", "")));
        }
        assertTrue(ports.size() >= 2 * SIZE * (SIZE - 1), ports::toString); // The seed also connects to itself.

        final String set = ports.stream().distinct().collect(Collectors.joining(", ", "{ ", " }"));
        deployment.dropPackets("established", "tcp sport " + set + " drop; tcp dport " + set);

        assertNoMemberFailsFor(ofSeconds(12));
        // A request can exceed its timeout of 2 s, because its response finds the second dead connection.
        assertEquals("0 []", nodes.get(1).call("probe failures"));
        final String receipts = nodes.get(0).call("probe receipt");
        assertTrue(!isBusy || Long.parseLong(receipts.split(" ")[0]) > 250, receipts);
    }

    @Test
    void shouldKeepAllMembersIfALinkSlowsDownUnderBulkTrafficInBothDirections() throws IOException
    {
        nodes.forEach(node -> node.call("probe bulk 1000 16000"));
        RealTime.pass(ofSeconds(5)); // The socket buffers grow to megabytes.

        deployment.network().host(2).limitRate("eth0", 1, 64);
        deployment.network().router(2).limitRate("host2", 1, 64);

        assertNoMemberFailsFor(ofSeconds(20));
    }

    private void assertNoMemberFailsFor(final Duration duration)
    {
        assertFalse(RealTime.await(() -> !isComplete(), duration), "A member has failed.");
    }

    private boolean isComplete()
    {
        return nodes.stream().allMatch(node -> node.number("members") == SIZE);
    }
}
