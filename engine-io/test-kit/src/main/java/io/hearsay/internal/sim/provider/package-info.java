/** The interface through which the public test kit finds its implementation. */
package io.hearsay.internal.sim.provider;
