package io.hearsay.aeron;

/**
 * Selects the nodes whose messages an {@link AeronBridge} republishes.
 */
public enum Origins
{
    /**
     * The setting with which the bridge forwards messages from all cluster nodes to Aeron. This includes messages that
     * the bridge itself published to the cluster. Use this setting if only one bridge publishes to the Aeron stream.
     */
    ALL,
    /**
     * Makes the bridge forward a cluster message to Aeron only if the message was published through the local engine.
     * This includes messages that the bridge itself published to the cluster, and messages from before an engine
     * restart. Use this value if bridges on several nodes forward to the same Aeron stream, so that each message
     * appears there only once.
     */
    LOCAL,
    /** Makes the bridge republish to Aeron only the messages that other nodes published. */
    REMOTE
}
