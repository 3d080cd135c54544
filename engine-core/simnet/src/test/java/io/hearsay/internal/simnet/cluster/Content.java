package io.hearsay.internal.simnet.cluster;

import java.util.Arrays;
import java.util.zip.CRC32;

/** The topic and payload of a message, compared by value. */
record Content(int topic, byte[] payload)
{
    public boolean equals(final Object other)
    {
        return other instanceof Content that && topic == that.topic && Arrays.equals(payload, that.payload);
    }

    /** Uses CRC-32 because it is an intrinsic even in C1. Hashing byte by byte would dominate bulk scenarios. */
    public int hashCode()
    {
        final CRC32 crc = new CRC32();
        crc.update(payload);
        return 31 * topic + (int)crc.getValue();
    }
}
