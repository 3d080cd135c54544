/**
 * The failure detector, which uses timeouts and probe results to decide whether each peer is live. The
 * <code>peer</code> package schedules the probes, the <code>probe</code> package sends them, and the
 * <code>membership</code> package turns the verdicts into events.
 */
package io.hearsay.internal.core.failuredetection;
