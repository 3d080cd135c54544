package io.hearsay.internal.shm;

/**
 * The attributes that an engine writes to the header of <code>engine.dat</code>. The two ring lengths are the default
 * sizes of each client's ring buffers, in bytes.
 */
public record EngineInfo(
    long pid,
    long startMs,
    long nodeId,
    long livenessTimeoutNs,
    int publicationRingLength,
    int deliveryRingLength,
    int statusRows,
    int clientRows)
{
}
