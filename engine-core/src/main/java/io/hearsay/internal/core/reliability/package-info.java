/**
 * Cumulative ACKs, the receive window, and the stable watermark from which receipts and retention are derived.
 */
package io.hearsay.internal.core.reliability;
