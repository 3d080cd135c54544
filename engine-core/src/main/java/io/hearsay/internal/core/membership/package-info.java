/** The member list: member records and their anti-entropy, membership events, and the endpoints of this node. */
package io.hearsay.internal.core.membership;
