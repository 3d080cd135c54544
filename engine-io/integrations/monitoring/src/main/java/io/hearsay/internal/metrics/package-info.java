/**
 * Exports engine metrics to Prometheus and serves the status page and health probes. The CLI and the Spring Boot
 * starter use this package. No other package needs the optional Prometheus client dependency.
 */
package io.hearsay.internal.metrics;
