package io.hearsay.internal.node;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.node.NodeTraffic.QUIET_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class NodeTrafficTest
{
    private long count;
    private final NodeTraffic traffic = new NodeTraffic(() -> count, -7);

    @Test
    void shouldPauseUntilTheNodeHasBeenQuietForAWhile()
    {
        assertEquals(0, traffic.pollPauseNs(-7));

        count++;
        assertEquals(QUIET_NS, traffic.pollPauseNs(0));
        assertEquals(1, traffic.pollPauseNs(QUIET_NS - 1));

        count++;
        assertEquals(QUIET_NS, traffic.pollPauseNs(QUIET_NS));
        assertEquals(0, traffic.pollPauseNs(2 * QUIET_NS));
    }
}
