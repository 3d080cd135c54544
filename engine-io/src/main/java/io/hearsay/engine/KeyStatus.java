package io.hearsay.engine;

/**
 * An immutable snapshot of the status of one key and algorithm combination that an engine accepts for incoming packets.
 * The snapshot contains no secrets.
 */
public interface KeyStatus
{
    /**
     * Returns the key's ID. In insecure mode, the ID is derived from the cluster name.
     *
     * @return the ID as 8 hexadecimal digits.
     */
    String keyId();

    /**
     * Returns the algorithm with which the key is accepted.
     *
     * @return the algorithm name, for example <code>AES-256-OCB</code>.
     */
    String algorithm();

    /**
     * Returns true if the engine also uses this combination for outgoing packets.
     *
     * @return true for exactly one combination of an engine.
     */
    boolean isSending();

    /**
     * Returns the number of packets accepted with this combination.
     *
     * @return the count since the key was added.
     */
    long acceptedCount();

    /**
     * Returns the time at which the last packet was accepted with this combination.
     *
     * @return the time in milliseconds since the epoch, or 0 if no packet was accepted.
     */
    long lastAcceptedMs();
}
