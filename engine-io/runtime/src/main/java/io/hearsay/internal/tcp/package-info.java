/**
 * The TCP transport, which carries the same packets as the UDP transport through networks that block UDP.
 * <p>
 * A transport is created by the launching thread and then confined to the agent thread. It reads only the unencrypted
 * header of a packet, and the protocol does not know which transport it uses.
 */
package io.hearsay.internal.tcp;
