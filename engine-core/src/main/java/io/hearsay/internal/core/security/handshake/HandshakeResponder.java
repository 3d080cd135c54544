package io.hearsay.internal.core.security.handshake;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.ControlFlyweight;
import org.agrona.collections.IntHashSet;

import static io.hearsay.internal.core.options.ProtocolParameters.MAX_CLOCK_SKEW_NS;

/**
 * Responds to handshake requests that are signed by an admitted node. A request is processed only once. Its
 * retransmissions receive the stored response, and replays from other addresses receive nothing.
 */
final class HandshakeResponder
{
    /** A response is kept for as long as a replay of its request would pass the timestamp check. */
    private static final long RETENTION_NS = 2 * MAX_CLOCK_SKEW_NS;

    private static final int MAX_RESPONSES = 4_096;
    private static final int MAX_TRANSMISSIONS = 16;

    /** The limit per address and hour, which allows for packet loss. */
    private static final int MAX_REVERSE_REQUESTS = 4;

    /** The limit on the bytes sent to an unverified address for each byte received, as in RFC 9000, section 8. */
    private static final int AMPLIFICATION_FACTOR = 3;

    private final CycleClock clock;
    private final PeerTable peers;
    private final Credentials credentials;
    private final ControlSender sender;
    private final HandshakeFailures failures;
    private final PacketTransport transport;

    /** The responses by request ID, oldest first. */
    private final Map<Long, Response> responses = new LinkedHashMap<>();
    private final IntHashSet busyAddresses = new IntHashSet();

    private static final class Response
    {
        private String address;
        private long createdNs;
        private byte[] message;
        private long peerId;
        private int transmissions;
        private long credit;
    }

    HandshakeResponder(
        final Env env,
        final PeerTable peers,
        final Credentials credentials,
        final ControlSender sender,
        final HandshakeFailures failures,
        final PacketTransport transport)
    {
        clock = env.clock();
        this.peers = peers;
        this.credentials = credentials;
        this.sender = sender;
        this.failures = failures;
        this.transport = transport;
    }

    void onRequest(final int address, final long id, final byte[] request)
    {
        final Response known = responses.get(id);
        if (known != null)
        {
            transmit(known, address, request.length);
        }
        else if (credentials.pendingCount() >= KeyExchange.MAX_PENDING / (peers.contains(address) ? 1 : 2) ||
            !busyAddresses.add(address))
        {
            failures.count();
        }
        else
        {
            final Response response = new Response();
            response.address = transport.describe(address);
            response.createdNs = clock.nowNs();
            response.credit = (long)AMPLIFICATION_FACTOR * request.length;
            responses.put(id, response);
            peers.pin(address);
            credentials.respond(request, outcome -> onOutcome(address, id, response, outcome));
        }
    }

    private void onOutcome(final int address, final long id, final Response response, final Credentials.Outcome outcome)
    {
        busyAddresses.remove(address);
        if (outcome.peerId() == 0)
        {
            final int rejectionCount = failures.onRejected(address, outcome.rejection());
            if (outcome.hasOtherCa() && rejectionCount > 0 && rejectionCount <= MAX_REVERSE_REQUESTS)
            {
                sendReverseRequest(address, response.credit);
            }
        }
        if (outcome.response() == null)
        {
            responses.remove(id);
        }
        else
        {
            response.message =
                ByteBuffer.allocate(Long.BYTES + outcome.response().length).putLong(id).put(outcome.response()).array();
            response.peerId = outcome.peerId();
            transmit(response, address, 0);
            evictOldest();
        }
        peers.unpin(address);
    }

    /**
     * Lets a node of another CA report the mismatch too, because this node may never contact its address otherwise.
     * The request is closed immediately, so it cannot lead to a session on this node.
     */
    private void sendReverseRequest(final int address, final long credit)
    {
        peers.pin(address);
        credentials.initiate(initiation ->
        {
            try (initiation)
            {
                if (initiation.request().length <= credit)
                {
                    sender.send(address, ControlFlyweight.HANDSHAKE_REQUEST, initiation.request());
                }
            }
            peers.unpin(address);
        });
    }

    /** Returns true if the response to a node's handshake was sent to an address. */
    boolean hasResponded(final int address, final long nodeId)
    {
        final String text = transport.describe(address);
        return responses.values().stream()
            .anyMatch(response -> response.peerId == nodeId && response.address.equals(text));
    }

    /** A response that is much longer than its request is sent once the retransmissions have paid for it. */
    private void transmit(final Response response, final int address, final int requestLength)
    {
        final boolean isSameAddress = response.address.equals(transport.describe(address));
        response.credit += isSameAddress ? (long)AMPLIFICATION_FACTOR * requestLength : 0;
        final boolean mayRetransmit =
            response.message != null && response.transmissions < MAX_TRANSMISSIONS && isSameAddress;
        if (mayRetransmit && (response.credit >= response.message.length || peers.isDiscovered(address)))
        {
            response.transmissions++;
            response.credit -= response.message.length;
            sender.send(address, ControlFlyweight.HANDSHAKE_RESPONSE, response.message);
        }
        else
        {
            failures.count();
        }
    }

    private void evictOldest()
    {
        final Iterator<Response> oldestFirst = responses.values().iterator();
        while (oldestFirst.hasNext() &&
            (clock.nowNs() - oldestFirst.next().createdNs > RETENTION_NS || responses.size() > MAX_RESPONSES))
        {
            oldestFirst.remove();
        }
    }
}
