package io.hearsay.aeron;

/**
 * Selects the nodes whose messages an {@link AeronBridge} republishes.
 */
public enum Origins
{
    /** Messages from all nodes, including this bridge. Use this value if only one bridge publishes to the stream. */
    ALL,
    /**
     * Messages published through the local engine, including by this bridge and before an engine restart. Use this
     * value if bridges on several nodes publish to one stream, so that each message appears only once.
     */
    LOCAL,
    /** Messages from other nodes only. */
    REMOTE
}
