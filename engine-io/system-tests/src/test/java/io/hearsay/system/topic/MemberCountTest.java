package io.hearsay.system.topic;

import java.util.concurrent.TimeUnit;

import io.hearsay.Hearsay;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the member counts of receipts and the <code>minMembers</code> option. */
class MemberCountTest extends SimulatedFixture
{
    @Test
    void shouldCountPublisherInSingleNodeCluster()
    {
        assertEquals(1, get(join("a").topic("x").publish("")).memberCount());
    }

    @Test
    void shouldPassMinMembersToClients()
    {
        try (GossipClient client = GossipEngine.of(join("a", context -> context.minMembers(3))).newClient())
        {
            assertEquals(3, client.minMembers());
        }
    }

    @Test
    void shouldCountAllMembersForMessagesAndTableWrites()
    {
        final Hearsay a = join("a");
        join("b");
        join("c");

        assertEquals(3, get(a.topic("x").publish("")).memberCount());
        assertEquals(3, get(a.table("t").put("key", "value")).memberCount());
        assertEquals(3, get(a.table("t").remove("key")).memberCount());
    }

    @Test
    void shouldFailUntilEnoughMembersHaveJoined()
    {
        final Hearsay a = join("a", context -> context.minMembers(2));
        assertFails("(1 including this node, but hearsay.minMembers is 2)", a.topic("x").publish(""));
        assertFails("(1 including this node, but hearsay.minMembers is 2)", a.table("t").put("key", "value"));

        join("b");
        assertEquals(2, get(a.topic("x").publish("")).memberCount());
    }

    @Test
    void shouldApplyMinMembersOfPublisherWhenMemberFails()
    {
        final Hearsay a = join("a", context -> context.minMembers(3));
        final Hearsay b = join("b", context -> context.minMembers(2));
        join("c", this::freezable);
        try (GossipClient client = GossipEngine.of(a).newClient(new ClientContext().publishOnly(true)))
        {
            final long before = client.offer(TestEngines.bytes("x"), 0, 1);
            assertTrue(client.awaitConfirmed(before, LONG.toNanos(), TimeUnit.NANOSECONDS));

            freeze();
            final long after = client.offer(TestEngines.bytes("x"), 0, 1);
            assertEquals(2, get(b.topic("x").publish("")).memberCount());
            assertFalse(client.awaitConfirmed(after, LONG.toNanos(), TimeUnit.NANOSECONDS));
            assertEquals(2, client.memberCount(after));
            assertTrue(client.isConfirmed(before));
            assertEquals(3, client.memberCount(before));
        }
    }
}
