/**
 * Packet protection: encryption and authentication of datagrams, replay protection, per-sender key derivation and key
 * rotation. {@link ClusterProtection} builds a {@link Keyring}, which implements the core's {@code PacketProtection}
 * interface. The receive path starts at {@code SuiteProtection.open}.
 * <p>
 * All classes are confined to the agent thread and receive the current time from it. Packets from known senders cause
 * no allocation, except inside the JDK's GCM and ChaCha20-Poly1305 ciphers. This package depends on {@code cipher} and
 * {@code keys}.
 */
package io.hearsay.internal.crypto.protection;
