package io.hearsay.aeron;

/**
 * Selects the nodes whose messages an {@link AeronBridge} republishes.
 */
public enum Origins
{
    /**
     * Republishes messages from all nodes, including messages that this bridge published to the cluster. Use this value
     * if only one bridge publishes to the Aeron stream.
     */
    ALL,
    /**
     * Republishes only messages that were published through the local engine. This includes messages that this bridge
     * published and messages from before an engine restart. Use this value if bridges on several nodes publish to one
     * Aeron stream, so that each message appears only once.
     */
    LOCAL,
    /** Messages from other nodes only. */
    REMOTE
}
