/** The sockets, shared memory and files of an engine. This module has no public API. */
// The targets of the qualified exports are built later, and some dependencies are automatic modules.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.hearsay.runtime
{
    requires transitive io.hearsay.core;
    requires transitive io.hearsay.crypto;
    requires java.naming;
    requires jdk.net; // It provides the keepalive options of TCP sockets.

    requires static chronicle.bytes;
    requires static chronicle.core;
    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    exports io.hearsay.internal.authorization to io.hearsay;
    exports io.hearsay.internal.discovery to io.hearsay;
    exports io.hearsay.internal.engine to io.hearsay;
    exports io.hearsay.internal.host to io.hearsay, io.hearsay.aeron, io.hearsay.cache, io.hearsay.cli, io.hearsay.test;
    exports io.hearsay.internal.journal to io.hearsay, io.hearsay.cli;
    exports io.hearsay.internal.keys to io.hearsay, io.hearsay.cli;
    exports io.hearsay.internal.net to io.hearsay, io.hearsay.cli, io.hearsay.monitoring;
    exports io.hearsay.internal.shm to
        io.hearsay, io.hearsay.aeron, io.hearsay.cli, io.hearsay.monitoring, io.hearsay.test;
    exports io.hearsay.internal.status to io.hearsay, io.hearsay.cli, io.hearsay.monitoring, io.hearsay.spring;
    exports io.hearsay.internal.tcp to io.hearsay;
}
