/** What every component may use: the clock, timers, options, counters and identifier hashing. */
package io.hearsay.internal.core.env;
