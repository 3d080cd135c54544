/**
 * Drives any system of {@link io.hearsay.perf.baselines} under any load, in processes of its own: paced without
 * coordinated omission, with an exact count of what was delivered, lost and duplicated. {@link Results} holds what was
 * measured.
 */
package io.hearsay.perf.rig;
