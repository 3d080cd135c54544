/**
 * The examples from the user guides. The lines between the {@code begin} and {@code end} comments appear in a guide,
 * and the tests of this module run them and check that the guide is up to date.
 */
package io.hearsay.examples;
