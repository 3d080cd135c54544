package io.hearsay.internal.crypto.identity;

import java.util.Arrays;
import java.util.SplittableRandom;

import io.hearsay.internal.core.wire.KeyFlyweight;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HandshakesTest
{
    private static final long INITIATOR_ID = 0x100;
    private static final long RESPONDER_ID = 0x101;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Identity[] identities = {identity(), identity()};
    private final TrustList list = list();
    private final Handshakes initiator = handshakes(0);
    private final Handshakes responder = handshakes(1);
    private int clusterKeyId;
    private UnsafeBuffer lastMessage = new UnsafeBuffer(new byte[KeyFlyweight.MESSAGE_LENGTH]);

    private Identity identity()
    {
        return new Identity(random());
    }

    private byte[] random()
    {
        final byte[] bytes = new byte[ClusterKey.LENGTH];
        random.nextBytes(bytes);
        return bytes;
    }

    private TrustList list()
    {
        final OperatorKey operator = new OperatorKey(random());
        return TrustList.create(operator)
            .add("initiator", identities[0].publicKey(), operator)
            .add("responder", identities[1].publicKey(), operator);
    }

    private Handshakes handshakes(final int number)
    {
        final Handshakes[] made = new Handshakes[1];
        try (ClusterKey key = ClusterKey.take(new byte[ClusterKey.LENGTH]))
        {
            clusterKeyId = key.id();
            new ClusterProtection().key(key).senderKeys(random, nodeKeys ->
            {
                made[0] = new Handshakes(nodeKeys, identities[number], list, random, new InlineWorker());
                return made[0];
            }).build();
        }
        made[0].nodeId(number == 0 ? INITIATOR_ID : RESPONDER_ID);
        return made[0];
    }

    private boolean step(final Handshakes node, final int kind, final int nextKind)
    {
        final long peerId = node == initiator ? RESPONDER_ID : INITIATOR_ID;
        final boolean isAccepted = kind == KeyFlyweight.OFFER ?
            node.initiate(peerId, 0) : node.respond(kind, peerId, 0, clusterKeyId, lastMessage, 0);
        node.poll((sent, id, address, message) ->
        {
            assertEquals(nextKind, sent);
            lastMessage = new UnsafeBuffer(
                Arrays.copyOf(message == null ? new byte[0] : message, KeyFlyweight.MESSAGE_LENGTH));
        });
        return isAccepted;
    }

    @Test
    void shouldExchangeKeys()
    {
        assertTrue(step(initiator, KeyFlyweight.OFFER, KeyFlyweight.ASK));
        assertTrue(step(responder, KeyFlyweight.ASK, KeyFlyweight.GIVE));
        assertTrue(step(initiator, KeyFlyweight.GIVE, KeyFlyweight.RETURN));
        assertTrue(step(responder, KeyFlyweight.RETURN, KeyFlyweight.HAVE));

        assertEquals(responder.localKeyId(), initiator.keyId(RESPONDER_ID));
        assertEquals(initiator.localKeyId(), responder.keyId(INITIATOR_ID));
    }

    /** Leftover handshake state could later be used to decrypt the sender keys that the handshake carried. */
    @Test
    void shouldDiscardPendingHandshakeOnKeyRotation()
    {
        step(initiator, KeyFlyweight.OFFER, KeyFlyweight.ASK);
        step(responder, KeyFlyweight.ASK, KeyFlyweight.GIVE);
        step(initiator, KeyFlyweight.GIVE, KeyFlyweight.RETURN);
        responder.generateKey(RESPONDER_ID);

        assertFalse(step(responder, KeyFlyweight.RETURN, KeyFlyweight.HAVE));
    }
}
