/**
 * The runtime environment of engines and clients: the {@link Host} abstraction of a real or simulated machine, and
 * support for running background threads and reporting their failures.
 */
package io.hearsay.internal.host;
