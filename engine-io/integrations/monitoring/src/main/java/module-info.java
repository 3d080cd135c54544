/** Serves Prometheus metrics, health probes and a status page. This module has no public API. */
// The targets of the qualified exports are built later, and some dependencies are automatic modules.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.hearsay.monitoring
{
    requires io.hearsay;
    requires io.hearsay.runtime;
    requires io.prometheus.metrics.config;
    requires io.prometheus.metrics.exporter.common;
    requires io.prometheus.metrics.model;
    requires io.prometheus.writer.text;

    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    exports io.hearsay.internal.metrics to io.hearsay.cli, io.hearsay.spring;

    provides io.hearsay.internal.launch.MonitoringService with io.hearsay.internal.metrics.HttpMonitoring;
}
