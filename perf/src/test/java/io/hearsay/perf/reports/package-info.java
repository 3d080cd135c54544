/**
 * The reports that end a build. They are in this module because it is the last one that Maven builds.
 */
package io.hearsay.perf.reports;
