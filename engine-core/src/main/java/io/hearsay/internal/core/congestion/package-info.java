/**
 * Congestion control for the path to one peer: RTT estimation, loss detection, the congestion window and pacing. The
 * package knows only packets and bytes, not messages or streams.
 */
package io.hearsay.internal.core.congestion;
