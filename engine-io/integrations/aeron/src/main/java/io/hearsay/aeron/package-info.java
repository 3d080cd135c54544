/**
 * Forwards messages between Hearsay topics and Aeron streams. {@link AeronBridge} is the entry point. This is the only
 * library module that depends on {@code aeron-client}.
 */
@NullMarked
package io.hearsay.aeron;

import org.jspecify.annotations.NullMarked;
