/**
 * Congestion control for one network path: RTT estimation, packet loss detection and pacing (RFC 9002), and the CUBIC
 * window (RFC 9438). These classes depend on no other package.
 */
package io.hearsay.internal.core.congestion;
