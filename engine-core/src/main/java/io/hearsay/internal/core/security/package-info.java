/** Handshakes, signed broadcasts and authorization, which apply with certificates. */
package io.hearsay.internal.core.security;
