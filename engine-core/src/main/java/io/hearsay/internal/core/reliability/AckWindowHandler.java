package io.hearsay.internal.core.reliability;

/**
 * A handler that {@link AckWindows} calls when a sent packet is acknowledged or its ACK times out. All length arguments
 * are in bytes and exclude packet headers.
 */
public interface AckWindowHandler
{
    void onAck(int address, int length, long rttNs);

    /** Called when a peer has not acknowledged a packet of pushed messages within the retransmission timeout (RTO). */
    void onAckTimeout(int address, int length, long sentNs);

    /** Called when a peer signals back pressure because it could not accept the pushed messages. */
    void onBackPressure();

    /**
     * Called when this node has pushed a packet and the ACKs show too little progress: required ACKs are missing, or
     * the recipients accepted too few messages. There is one call for each message batch in the packet, and
     * {@code originIndex} identifies the batch's publisher.
     */
    void onNoMajority(int originIndex);

    /** Called when a peer has acknowledged all messages of a batch. */
    void onAckedBy(int address, int originIndex, long firstSequence, int count);

    /**
     * Called when a packet with locally published messages has received enough ACKs, or the wait for its ACKs has timed
     * out. Not called for retransmitted packets.
     */
    void onLocalPushCompleted(int length, boolean isExpired, long elapsedNs);
}
