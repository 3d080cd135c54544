package io.hearsay.internal.scenario.security;

import java.util.Arrays;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that a malformed packet does not affect later packets, even from the same sender in the same duty cycle.
 * <p>
 * Motivated by Hyperledger Fabric's gossip layer and its predecessor, whose read loops exited on the first invalid
 * message.
 */
class MalformedPacketRecoveryScenarioTest
{
    private static final int MESSAGES = 500;
    private static final int KINDS = 6;

    private SplittableRandom random;
    private SimulatedCluster cluster;
    private ScriptedPeer insider;
    private boolean isInjecting;
    private long corruptedCount;
    private long responseCount;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldProcessValidPacketsAfterMalformedPacket(final long seed)
    {
        random = new SplittableRandom(seed);
        cluster = new SimulatedCluster(seed)
            .link(SimulatedLink.LAN.withDelay(50_000, 50_000)).start(2);
        cluster.awaitMembers().mark();
        final SimulatedNode victim = cluster.node(0);
        final SimulatedNode sender = cluster.node(1);
        insider = ScriptedPeers.add(cluster, "10.9.9.9:9", 0xBADL);
        cluster.network().observer((nowNs, event, from, to, packet) ->
            responseCount += event == NetworkEvent.SENT && to.equals(insider.address()) ? 1 : 0);
        cluster.network().filter((from, to, packet) -> injectCorruptCopyFirst(victim, sender, from, to, packet));
        final Traffic traffic = new Traffic(cluster).lengths(50, 300).fromAll(MESSAGES);

        cluster.runUntil(traffic::isComplete, SECOND_NS);
        cluster.run(10 * MS_NS);

        assertTrue(corruptedCount > 2 * KINDS, corruptedCount + " packets were corrupted, which is too few");
        assertEquals(corruptedCount, dropped(victim));
        assertEquals(0, responseCount, "The victim responded to a malformed packet");
        assertEquals(MESSAGES, victim.client().messages().size());
        assertEquals(MESSAGES, victim.messages(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(MESSAGES, victim.since(CounterDescriptor.PAYLOAD_COPIES));
        assertEquals(
            0, victim.sent(PacketFlyweight.PULL_REQUEST), "No message should have needed a repair request");
        assertEquals(MESSAGES, sender.messages(CounterDescriptor.MESSAGES_CONFIRMED));
        assertEquals(0, sender.counter(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        cluster.network().filter(null);
        cluster.assertNoErrors();
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    private boolean injectCorruptCopyFirst(
        final SimulatedNode victim,
        final SimulatedNode sender,
        final String from,
        final String to,
        final byte[] packet)
    {
        if (!isInjecting && from.equals(sender.address()) && to.equals(victim.address()))
        {
            isInjecting = true;
            injectCorrupted(packet.clone(), victim, from);
            corruptedCount++;
            isInjecting = false;
        }

        return true;
    }

    private void injectCorrupted(final byte[] packet, final SimulatedNode victim, final String from)
    {
        switch ((int)(corruptedCount % KINDS))
        {
            case 0:
                cluster.network().inject(from, victim.address(), Arrays.copyOf(packet, random.nextInt(packet.length)));
                break;

            case 1:
                cluster.network().inject(from, victim.address(), Arrays.copyOf(packet, packet.length + 1));
                break;

            case 2:
                packet[PacketFlyweight.LABEL_LENGTH]++;
                cluster.network().inject(from, victim.address(), packet);
                break;

            case 3:
                packet[packet.length - 1 - random.nextInt(8)] ^= 1;
                cluster.network().inject(from, victim.address(), packet);
                break;

            case 4:
                packet[0] = (byte)(PacketFlyweight.PULL_RESPONSE + 1);
                cluster.network().inject(from, victim.address(), packet);
                break;

            default:
                // A pull response without messages passes authentication but is malformed.
                insider.send(victim.address(), insider.packet(PacketFlyweight.PULL_RESPONSE));
                break;
        }
    }

    private static long dropped(final SimulatedNode node)
    {
        return CounterDescriptor.of(CounterScope.ENGINE).stream()
            .filter((counter) -> counter.name().startsWith("REJECTED_"))
            .mapToLong(node::since).sum();
    }
}
