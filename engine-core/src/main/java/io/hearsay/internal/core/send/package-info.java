/** Seals outgoing packets and passes them to the transport. Every packet type uses this package. */
package io.hearsay.internal.core.send;
