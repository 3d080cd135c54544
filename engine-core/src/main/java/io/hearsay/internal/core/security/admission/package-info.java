/** Decides which nodes may be members, with a shared key or with certificates, and verifies their member records. */
package io.hearsay.internal.core.security.admission;
