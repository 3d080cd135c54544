/**
 * The fault catalog, which holds one fault at a time in virtual time and checks the observations of the applications.
 * Unlike the checkers of the swarm, it accepts no excuses.
 */
package io.hearsay.system.catalog;
