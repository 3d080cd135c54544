/**
 * Contains the code examples of the user guides. Each example is the code between a {@code begin} comment and an
 * {@code end} comment. This module's tests run the examples and check that the guides show the same code.
 */
package io.hearsay.examples;
