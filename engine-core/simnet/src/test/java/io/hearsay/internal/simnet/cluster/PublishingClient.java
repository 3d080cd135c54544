package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.spi.ClientPort;

/** A client whose receipts are checked by {@link ReceiptOracle}. */
interface PublishingClient extends ClientPort
{
    /** Returns the position in the publication ring after the last confirmed message. */
    long confirmedPosition();

    /** Returns the position in the publication ring after the last message whose receipt failed. */
    long unconfirmedPosition();
}
