package io.hearsay.internal.shm;

/**
 * The attributes that an engine writes to its file header. The ring lengths are the defaults for clients, in bytes.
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
