/**
 * Signs bursts of broadcasts, and verifies the broadcasts that arrive through other nodes than their publisher.
 */
package io.hearsay.internal.core.signing;
