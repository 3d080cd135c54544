package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

/** The decisions of a {@link StreamRepair} that depend on whether its stream arrives directly or through relays. */
interface RepairPolicy
{
    /** Returns true if the next round starts immediately after the source has reported that it has nothing to send. */
    boolean retriesImmediately(int timeouts, boolean isAdvertised);

    /** Returns how many of the requests for the first hole are evidence that its messages are lost. */
    int failures(int attempts);

    /** Returns the time for which a hole may be due to reordering. The publisher is null unless it is live. */
    long reorderNs(Peer publisher, long nowNs);

    /** Returns the time by which a push may take longer than the direct path from the publisher. */
    long detourNs(long nowNs);

    /** Returns the highest sequence number to request from the publisher before a source is selected again. */
    long publisherLimit(long ripeUpTo);

    /** Returns how often the length of a round doubles, given the rounds without messages and without any response. */
    int doublings(int timeouts, int silentRounds);

    /** Returns the number of maximum-length rounds to wait for a source that only acknowledges requests. */
    int patience(boolean isKnownToHaveMessages);

    /** Returns the next source while the publisher has the messages, or null to try an advertiser or a random peer. */
    Peer selectSource(PeerTable peers, Peer publisher, int attempts, int timeouts, long elapsedNs, long nowNs);
}
