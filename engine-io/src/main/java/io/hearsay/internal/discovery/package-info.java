/**
 * Ways to find the other nodes: a fixed list, a file and DNS. All of them may block, and run outside the
 * agent's thread. Failures are reported to the error handler of the call, and the last answer stands: a short outage
 * forgets no peer.
 */
package io.hearsay.internal.discovery;
