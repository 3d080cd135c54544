/**
 * Handshakes and node identities. {@link Handshakes} runs a Noise IK handshake ({@link IkHandshake}) with each peer,
 * which authenticates both nodes and exchanges their sender keys. The core's {@code handshake} package decides when to
 * send and retransmit the handshake messages.
 * <p>
 * Each node has an X25519 key pair ({@link Identity}). The {@link TrustList}, signed with an {@link OperatorKey},
 * contains the public keys that may join. {@link MacVector} implements origin authentication.
 * <p>
 * BouncyCastle provides the elliptic curves. A handshake takes about 0.5 ms of CPU time, so it runs on a worker thread.
 * This package depends on {@code cipher}, {@code keys} and {@code protection}.
 */
package io.hearsay.internal.crypto.identity;
