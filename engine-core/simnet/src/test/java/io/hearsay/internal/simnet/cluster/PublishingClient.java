package io.hearsay.internal.simnet.cluster;

import java.util.List;

import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.PublicationPort;

/** A client whose receipts are checked by {@link ReceiptOracle}. */
interface PublishingClient extends ClientPort, PublicationPort
{
    @Override
    default List<PublicationPort> publications()
    {
        return List.of(this);
    }

    /** Returns the position in the publication ring after the last confirmed message. */
    long confirmedPosition();

    /** Returns the position in the publication ring after the last message whose receipt failed. */
    long unconfirmedPosition();
}
