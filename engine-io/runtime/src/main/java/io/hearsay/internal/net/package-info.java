/**
 * The UDP transport, including address parsing and selection, multicast, GSO and GRO, and packet loss injection.
 * <p>
 * A transport is created by the launching thread and then confined to the agent thread. This package does not depend on
 * clients or shared-memory files.
 */
package io.hearsay.internal.net;
