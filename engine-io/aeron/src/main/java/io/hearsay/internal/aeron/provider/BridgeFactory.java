package io.hearsay.internal.aeron.provider;

/**
 * Creates bridges.
 *
 * @param <B> <code>AeronBridge</code>.
 */
public interface BridgeFactory<B>
{
    B connect(BridgeOptions options);
}
