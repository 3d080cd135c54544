/** Measures the HTTP gateway, which runs as the real command in its own process. */
package io.hearsay.perf.gateway;
