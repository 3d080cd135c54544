/**
 * The UDP transport with multicast, GSO and GRO, and the address parsing and selection that both transports use.
 * <p>
 * A transport is created by the launching thread and then confined to the agent thread. This package does not depend on
 * clients or shared-memory files.
 */
package io.hearsay.internal.net;
