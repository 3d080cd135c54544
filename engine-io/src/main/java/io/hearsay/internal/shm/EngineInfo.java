package io.hearsay.internal.shm;

/** An engine's description of itself. The lengths of rings are the defaults of its clients, in bytes. */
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
