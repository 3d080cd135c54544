package io.hearsay.internal.shm;

/**
 * A client's description of itself in its file. The id is unique in the life of the engine; the topics are null for all
 * messages, and empty for a client that publishes only.
 */
public record ClientInfo(long id, long pid, int publicationRingLength, int deliveryRingLength, int flags, int[] topics)
{
}
