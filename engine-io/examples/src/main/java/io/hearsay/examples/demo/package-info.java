/**
 * The demos: <code>mvn -q -Pdemo</code> runs nodes on real sockets, encrypted and with losses, and checks every byte;
 * <code>mvn -q -Pdemo-aeron</code> adds a bridge to Aeron. They use the public API.
 */
package io.hearsay.examples.demo;
