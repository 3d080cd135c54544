/** Establishes pairwise sessions, and exchanges credentials and CRLs, in a cluster with certificates. */
package io.hearsay.internal.core.security.handshake;
