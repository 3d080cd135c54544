/**
 * The failure detector, which decides from timeouts and probe results whether each peer is live. The <code>peer</code>
 * package schedules its probes, and the <code>probe</code> package sends them.
 * <p>
 * Related checks exist elsewhere: <code>Peer</code> and <code>AwaitedPeers</code> stop waiting for ACKs from an
 * unresponsive peer, <code>PullRequester</code> backs off pull requests, and <code>Members</code> turns liveness into
 * membership events.
 */
package io.hearsay.internal.core.failuredetection;
