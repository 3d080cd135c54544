package io.hearsay.internal.client.connection;

import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.engine.CloseReason;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.OfferResult;
import io.hearsay.internal.core.spi.ClientPort;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/**
 * Verifies that every close reason and offer result code maps to a distinct enum constant.
 */
class ExplanationsTest
{
    @Test
    void shouldMapEveryCloseReasonCode()
    {
        assertEquals(CloseReason.NONE, ClientConnection.toCloseReason(0));
        assertEquals(CloseReason.HEARTBEAT_TIMEOUT, ClientConnection.toCloseReason(ClientPort.CLOSED_TIMED_OUT));
        assertEquals(CloseReason.SLOW_CONSUMER, ClientConnection.toCloseReason(ClientPort.CLOSED_WITH_BACKLOG));
        assertEquals(CloseReason.UNKNOWN, ClientConnection.toCloseReason(ClientPort.CLOSED_WITH_BACKLOG + 1));
        assertEquals(
            CloseReason.values().length - 2, // The client itself detects CLAIM_TIMEOUT and ENGINE_FAILED.
            IntStream.rangeClosed(0, ClientPort.CLOSED_WITH_BACKLOG + 1)
                .mapToObj(ClientConnection::toCloseReason).distinct().count());
    }

    @Test
    void shouldMapEveryOfferResultCode()
    {
        assertEquals(OfferResult.ACCEPTED, OfferResult.of(1));
        assertEquals(OfferResult.ACCEPTED, OfferResult.of(Long.MAX_VALUE));
        assertEquals(
            OfferResult.values().length,
            Stream.of(
                1L, GossipClient.NOT_CONNECTED, GossipClient.BACK_PRESSURED, GossipClient.CLOSED, GossipClient.DROPPED,
                GossipClient.TOO_LONG, GossipClient.TABLE_FULL).map(OfferResult::of).distinct().count());
        assertThrows(IllegalArgumentException.class, () -> OfferResult.of(0));
    }
}
