package io.hearsay.internal.core.ids;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/**
 * Maps topic names to the numbers that identify topics on the wire.
 */
public final class TopicNumber
{
    private TopicNumber()
    {
    }

    /** Returns the CRC-32 of the UTF-8 topic name with the sign bit cleared. */
    public static int of(final String name)
    {
        final CRC32 crc = new CRC32();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        return (int)crc.getValue() & Integer.MAX_VALUE;
    }
}
