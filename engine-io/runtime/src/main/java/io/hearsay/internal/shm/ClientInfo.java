package io.hearsay.internal.shm;

/**
 * The configuration that a client writes to the header of its shared-memory file. The client ID is unique for the
 * lifetime of the engine. The topic array is null for a client that subscribes to all topics, and empty for a
 * publish-only client.
 */
public record ClientInfo(long id, long pid, int publicationRingLength, int deliveryRingLength, int flags, int[] topics)
{
}
