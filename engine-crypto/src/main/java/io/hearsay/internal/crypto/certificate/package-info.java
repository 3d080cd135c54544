/**
 * Reads and validates X.509 certificates and CRLs (RFC 5280). The JDK parses them and validates certification paths.
 * The classes in this package are immutable, and they are never used for public-key operations on the agent thread.
 */
package io.hearsay.internal.crypto.certificate;
