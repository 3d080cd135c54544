/**
 * Contains the failure detector, which uses timeouts and probe results to decide whether each peer is live. The
 * <code>peer</code> package schedules the probes, and the <code>probe</code> package sends them.
 * <p>
 * Classes in other packages also react to an unresponsive peer. <code>Peer</code> and <code>AwaitedPeers</code> stop
 * waiting for the peer's ACKs. <code>PullRequester</code> requests messages from the peer less often.
 * <code>Members</code> reports the peer's failure as a membership event.
 */
package io.hearsay.internal.core.failuredetection;
