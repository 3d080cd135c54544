/**
 * Authenticates nodes by their X.509 certificates (PROTOCOL.md, "Certificates").
 * <p>
 * {@link CertificateCredentials} is the entry point, and runs on the agent thread. It passes all public-key operations
 * to the handshake thread, on which {@link TrustManager} validates credentials and CRLs, and {@link Handshakes}
 * computes the Noise handshake. Their results return to the agent in order, as immutable values.
 */
package io.hearsay.internal.crypto.identity;
