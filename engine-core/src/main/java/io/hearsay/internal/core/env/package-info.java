/** The environment of every component: the clock, timers, options, counters and identifier hashing. */
package io.hearsay.internal.core.env;
