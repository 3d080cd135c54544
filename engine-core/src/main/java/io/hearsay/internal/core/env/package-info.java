/** The environment of every component: the clock and the timers, with access to the options and counters. */
package io.hearsay.internal.core.env;
