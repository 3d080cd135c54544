/**
 * Cryptographic primitives: authenticated encryption of packets (AES-OCB, AES-GCM, AES-CBC with HMAC, and
 * ChaCha20-Poly1305), HKDF and SHA-256. {@link CipherFactory} creates a {@link PacketCipher} for an {@link Algorithm}.
 * <p>
 * This package depends on no other Hearsay package. Its classes are not thread-safe. Only the JDK's GCM and
 * ChaCha20-Poly1305 implementations allocate per packet.
 */
package io.hearsay.internal.crypto.cipher;
