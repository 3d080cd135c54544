/**
 * Elects one holder for each role, through the entries of a {@link io.hearsay.internal.status.RoleTable}.
 * <p>
 * A candidate writes its claim, and holds the role only if no other claim is live once that write is confirmed. Of two
 * members that reach each other, at least one therefore sees the other's claim (Burns and Lynch, "Bounds on shared
 * memory for mutual exclusion", 1993). Three further rules cover the members that a receipt does not include:
 * <ul>
 * <li>The holder has a <em>lease</em>, which ends 0.6 timeouts after it last had contact with half of the members. A
 * lease that has ended is never renewed.</li>
 * <li>The claim of an unreachable member stays live for 1.4 timeouts after its last heartbeat. Claims are not
 * ephemeral, so other members relay these heartbeats around a broken link.</li>
 * <li>A candidate that may be unaware of a running member waits one timeout for such relayed claims.</li>
 * </ul>
 * The timeout is <code>peerTimeout</code>. Finally, the candidate writes the role's <em>fence</em>, and awaits that
 * receipt too. The version of the fence is the term. A holder reads the fence in each check, so it cannot overlook a
 * successor that has had a receipt from its engine, however slow its own threads are.
 */
package io.hearsay.internal.node.role;
