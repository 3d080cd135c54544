package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.ControlFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Verifies that the padding of every packet type can carry the extensions of a later release. */
class PacketExtensionTest
{
    private static final int EXTENSION_LENGTH = 7;
    private static final byte FREE_FLAG = 0x08;

    @ParameterizedTest
    @CsvSource({"1, 0", "1, 32", "2, 16", "2, 64", "3, 1", "4, 8", "5, 32", "6, 15", "7, 15"})
    void shouldExcludeAnExtensionFromTheBody(final byte type, final int bodyLength)
    {
        final int body = PacketFlyweight.BODY_OFFSET;
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[128]);
        PacketFlyweight.putHeader(buffer, 0, type, 1, 1, 1);
        if (PacketFlyweight.hasBatches(type))
        {
            BatchFlyweight.putHeader(buffer, body, 1, 1, 0, 1, 1);
        }
        else if (type >= PacketFlyweight.KEY_EXCHANGE)
        {
            final int kind =
                type == PacketFlyweight.KEY_EXCHANGE ? ControlFlyweight.HANDSHAKE_REQUEST : ControlFlyweight.CRL_STATUS;
            ControlFlyweight.put(buffer, body, kind, 1, new byte[0], 0);
        }
        PacketFlyweight.flags(buffer, 0, FREE_FLAG);
        PacketFlyweight.padding(buffer, 0, EXTENSION_LENGTH);
        buffer.setMemory(body + bodyLength, EXTENSION_LENGTH, (byte)-1);

        final Packet packet = new Packet();
        packet.wrap(0, buffer, 0, bodyLength + EXTENSION_LENGTH);

        assertEquals(Packet.Validity.VALID, packet.check());
        assertEquals(bodyLength, packet.bodyLength);
    }
}
