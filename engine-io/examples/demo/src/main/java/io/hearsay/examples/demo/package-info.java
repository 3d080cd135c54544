/**
 * The demos. {@code mvn -q -Pdemo} sends a file between encrypted nodes over real sockets with injected packet loss and
 * verifies every copy. {@code mvn -q -Prun,demo-aeron} demonstrates the Aeron bridge.
 */
package io.hearsay.examples.demo;
