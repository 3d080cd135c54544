/**
 * Reliable broadcast, replicated tables and cluster membership without a broker. An application that uses an optional
 * library, such as Jackson or Caffeine, must require that library's module itself.
 */
// The targets of the qualified exports are built later, and some dependencies are automatic modules.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.hearsay
{
    requires transitive org.agrona;
    requires io.hearsay.core;
    requires io.hearsay.crypto;
    requires java.naming;

    requires static chronicle.bytes;
    requires static chronicle.core;
    requires static com.fasterxml.jackson.databind;
    requires static com.github.benmanes.caffeine;
    requires static io.prometheus.metrics.config;
    requires static io.prometheus.metrics.exporter.common;
    requires static io.prometheus.metrics.model;
    requires static io.prometheus.writer.text;
    requires static org.jspecify;
    requires static tools.jackson.databind;

    exports io.hearsay;
    exports io.hearsay.cache;
    exports io.hearsay.engine;

    exports io.hearsay.internal.cache to io.hearsay.hibernate, io.hearsay.spring;
    exports io.hearsay.internal.host to io.hearsay.aeron, io.hearsay.cli, io.hearsay.test;
    exports io.hearsay.internal.journal to io.hearsay.cli;
    exports io.hearsay.internal.keys to io.hearsay.cli;
    exports io.hearsay.internal.member to io.hearsay.cli;
    exports io.hearsay.internal.metrics to io.hearsay.cli, io.hearsay.spring;
    exports io.hearsay.internal.net to io.hearsay.cli;
    exports io.hearsay.internal.node to io.hearsay.hibernate, io.hearsay.spring;
    exports io.hearsay.internal.node.message to io.hearsay.spring;
    exports io.hearsay.internal.shm to io.hearsay.cli, io.hearsay.test;
    exports io.hearsay.internal.status to io.hearsay.cli, io.hearsay.spring;

    uses io.hearsay.internal.launch.MonitoringService;
    provides io.hearsay.internal.launch.MonitoringService with io.hearsay.internal.metrics.HttpMonitoring;
}
