package io.hearsay.internal.aeron;

import io.hearsay.aeron.AeronBridge;
import io.hearsay.internal.aeron.provider.BridgeFactory;
import io.hearsay.internal.aeron.provider.BridgeOptions;

/** The service provider behind {@link AeronBridge#connect}. */
public final class DefaultBridgeFactory implements BridgeFactory<AeronBridge>
{
    @Override
    public AeronBridge connect(final BridgeOptions options)
    {
        return new DefaultAeronBridge(options);
    }
}
