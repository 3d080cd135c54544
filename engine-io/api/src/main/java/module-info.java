/**
 * Reliable broadcast, replicated tables and cluster membership without a broker. An application that uses an optional
 * library, such as Jackson, must require that library's module itself.
 */
// The targets of the qualified exports are built later, and some dependencies are automatic modules.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.hearsay
{
    requires transitive org.agrona;
    requires io.hearsay.runtime;

    requires static com.fasterxml.jackson.databind;
    requires static com.google.errorprone.annotations;
    requires static java.sql;
    requires static org.jspecify;
    requires static tools.jackson.databind;

    exports io.hearsay;
    exports io.hearsay.engine;

    exports io.hearsay.internal.codec to io.hearsay.spring;
    exports io.hearsay.internal.launch to io.hearsay.cache, io.hearsay.monitoring, io.hearsay.spring;
    exports io.hearsay.internal.member to io.hearsay.cli;
    exports io.hearsay.internal.node to io.hearsay.cache, io.hearsay.cli, io.hearsay.hibernate, io.hearsay.spring;
    exports io.hearsay.internal.node.cache to io.hearsay.cache, io.hearsay.hibernate, io.hearsay.spring;
    exports io.hearsay.internal.node.file to io.hearsay.cli, io.hearsay.monitoring;
    exports io.hearsay.internal.node.message to io.hearsay.spring;

    uses io.hearsay.internal.launch.MonitoringService;
}
