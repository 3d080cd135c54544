/**
 * Counts in fixed windows. Each window is a counter with one share per process (Shapiro et al., "A comprehensive study
 * of convergent and commutative replicated data types", 2011), and a reserved table carries the shares in pages.
 */
package io.hearsay.internal.node.counter;
