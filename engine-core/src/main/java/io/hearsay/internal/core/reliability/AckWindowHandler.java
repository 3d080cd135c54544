package io.hearsay.internal.core.reliability;

/**
 * Receives the ACK and timeout events of {@link AckWindows}. Lengths are in bytes and exclude packet headers.
 */
public interface AckWindowHandler
{
    void onAnswer(int address, int length, long roundTripNs);

    /** Called when a peer has not acknowledged a push within the retransmission timeout (RTO). */
    void onUnanswered(int address, int length, long sentNs);

    /** Called when a peer signals back pressure because it could not accept the pushed messages. */
    void onNoRoom();

    /** Called for the origin of each batch in a push that too few peers accepted. */
    void onMissed(int originIndex);

    /** Called when a peer has acknowledged all messages of a batch. */
    void onHeldBy(int address, int originIndex, long firstSequence, int count);

    /** Called when a push with local messages completes or times out. Not called for retransmissions. */
    void onOwnEnded(int length, boolean isExpired, long elapsedNs);
}
