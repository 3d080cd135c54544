package io.hearsay.internal.core.reliability;

/**
 * Receives the ACK and timeout events of {@link AckWindows}. Lengths are in bytes and exclude packet headers.
 */
public interface AckWindowHandler
{
    void onAck(int address, int length, long rttNs);

    /** Called when a peer has not acknowledged a push within the retransmission timeout (RTO). */
    void onAckTimeout(int address, int length, long sentNs);

    /** Called when a peer signals back pressure because it could not accept the pushed messages. */
    void onBackPressure();

    /**
     * Called when too few peers accepted a pushed packet. There is one call for each message batch in the packet, and
     * {@code originIndex} identifies the batch's publisher.
     */
    void onNoMajority(int originIndex);

    /** Called when a peer has acknowledged all messages of a batch. */
    void onAckedBy(int address, int originIndex, long firstSequence, int count);

    /** Called when a push with local messages completes or times out. Not called for retransmissions. */
    void onLocalPushCompleted(int length, boolean isExpired, long elapsedNs);
}
