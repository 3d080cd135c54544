package io.hearsay.internal.simnet.cluster;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DeliveryLedgerTest
{
    private static final long ORIGIN = 77;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final DeliveryLedger ledger = cluster.ledger();
    private SimulatedClient client;
    private SimulatedClient other;

    @BeforeEach
    void offer()
    {
        client = cluster.add().attach(new SimulatedClient());
        other = cluster.add().attach(new SimulatedClient());
        for (byte i = 1; i <= 9; i++)
        {
            ledger.onOffered(ORIGIN, 0, new byte[]{i});
        }
    }

    @Test
    void shouldCountValidDeliveries()
    {
        ledger.onReceived(client, message(1, 1));
        ledger.onReceived(client, message(2, 2));
        assertEquals(2, ledger.receivedCount(client, ORIGIN));
        assertEquals(0, ledger.receivedCount(other, ORIGIN));
        assertEquals(9, ledger.offeredCount(ORIGIN));
    }

    @Test
    void shouldDetectDuplicate()
    {
        ledger.onReceived(client, message(1, 1));
        assertDoesNotThrow(() -> ledger.onReceived(other, message(1, 1)));
        assertFails("twice", () -> ledger.onReceived(client, message(1, 1)));
    }

    @Test
    void shouldDetectMessageThatWasNeverOffered()
    {
        assertFails("never offered", () -> ledger.onReceived(client, message(1, 10)));
        assertFails("never offered", () -> ledger.onReceived(client, message(10, 1)));
        assertFails("never offered",
            () -> ledger.onReceived(client, new ReceivedMessage(ORIGIN + 1, 1, 0, 0, new byte[]{1}, 0)));
        assertFails("never offered",
            () -> ledger.onReceived(client, new ReceivedMessage(ORIGIN, 1, 5, 0, new byte[]{1}, 0)));
    }

    @Test
    void shouldDetectConflictingContent()
    {
        ledger.onReceived(client, message(1, 1));
        assertFails("different content", () -> ledger.onReceived(other, message(1, 2)));
    }

    @Test
    void shouldDetectUnrequestedOwnMessage()
    {
        final long localId = client.node().nodeId();
        ledger.onOffered(client, 0, new byte[]{1});
        assertFails(
            "a message that it published",
            () -> ledger.onReceived(client, new ReceivedMessage(localId, 1, 0, 0, new byte[]{1}, 0)));
    }

    @Test
    void shouldDetectSkippedMessageWithoutGap()
    {
        ledger.onReceived(other, message(2, 2));
        ledger.onReceived(other, message(3, 3));
        ledger.onGap(other, new ReceivedGap(ORIGIN, 4, 6, 1, 0));
        ledger.onReceived(other, message(7, 7));
        assertFails("out of order", () -> ledger.onReceived(other, message(9, 9)));
        assertFails("invalid gap", () -> ledger.onGap(other, new ReceivedGap(ORIGIN, 9, 8, 1, 0)));
    }

    @Test
    void shouldDetectMessageUnderTwoSequences()
    {
        ledger.onReceived(client, message(1, 1));
        assertFails("never offered", () -> ledger.onReceived(client, message(2, 1)));
        ledger.onOffered(ORIGIN, 0, new byte[]{1});
        assertDoesNotThrow(() -> ledger.onReceived(client, message(2, 1)));
    }

    @Test
    void shouldDetectInconsistentGaps()
    {
        ledger.onReceived(client, message(2, 2));
        ledger.onGap(client, new ReceivedGap(ORIGIN, 3, 5, 1, 0));
        assertFails("gap for a delivered message", () -> ledger.onGap(client, new ReceivedGap(ORIGIN, 1, 2, 1, 0)));
        assertFails("duplicate gap", () -> ledger.onGap(client, new ReceivedGap(ORIGIN, 5, 6, 1, 0)));
        assertFails("reported as lost", () -> ledger.onReceived(client, message(4, 4)));
    }

    @Test
    void shouldFindOutstandingMessages()
    {
        ledger.onReceived(client, message(2, 2));
        ledger.onGap(client, new ReceivedGap(ORIGIN, 3, 5, 1, 0));
        assertEquals(6, ledger.nextOutstanding(client, ORIGIN, 2, 9));
        ledger.onReceived(client, message(6, 6));
        ledger.onReceived(client, message(7, 7));
        assertEquals(1, ledger.nextOutstanding(client, ORIGIN, 1, 9));
        assertEquals(8, ledger.nextOutstanding(client, ORIGIN, 7, 9));
        assertEquals(8, ledger.nextOutstanding(client, ORIGIN, 7, 7));
        assertEquals(2, ledger.lowest(client, ORIGIN, 99));
        assertEquals(99, ledger.lowest(other, ORIGIN, 99));
    }

    private static ReceivedMessage message(final long sequence, final int content)
    {
        return new ReceivedMessage(ORIGIN, sequence, 0, 0, new byte[]{(byte)content}, 0);
    }

    private static void assertFails(final String expectedText, final Runnable action)
    {
        final AssertionError error = assertThrows(AssertionError.class, action::run);
        assertTrue(error.getMessage().contains(expectedText), error.getMessage());
    }
}
