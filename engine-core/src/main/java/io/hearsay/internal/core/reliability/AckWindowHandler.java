package io.hearsay.internal.core.reliability;

/** Notified by {@link AckWindows} of what acknowledgements show. Lengths are those of a push's body. */
public interface AckWindowHandler
{
    void onAnswer(int address, int length, long roundTripNs);

    /** A peer did not answer a push before its deadline. */
    void onUnanswered(int address, int length, long sentNs);

    /** A peer refused messages for want of room. */
    void onNoRoom();

    /** A push ended without a majority for a run of this origin. */
    void onMissed(int originIndex);

    /** A peer has all messages of a run. */
    void onHeldBy(int address, int originIndex, long firstSequence, int count);

    /** A push of own messages ended. Not called for repeated pushes. */
    void onOwnEnded(int length, boolean isExpired, long elapsedNs);
}
