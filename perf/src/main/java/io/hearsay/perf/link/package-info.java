/**
 * Compares Hearsay with TCP over rate-limited, delayed links between Linux network namespaces.
 */
package io.hearsay.perf.link;
