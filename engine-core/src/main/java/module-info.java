/** The protocol engine, which has no public API. */
// The targets of the qualified exports are built later, and some dependencies are automatic modules.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.hearsay.core
{
    requires transitive org.agrona;

    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    exports io.hearsay.internal.core.agent to io.hearsay, io.hearsay.runtime;
    exports io.hearsay.internal.core.counters to
        io.hearsay, io.hearsay.cli, io.hearsay.monitoring, io.hearsay.runtime, io.hearsay.spring;
    exports io.hearsay.internal.core.env to io.hearsay.runtime;
    exports io.hearsay.internal.core.hash to io.hearsay, io.hearsay.crypto, io.hearsay.runtime;
    exports io.hearsay.internal.core.options to
        io.hearsay, io.hearsay.cli, io.hearsay.crypto, io.hearsay.hibernate, io.hearsay.runtime, io.hearsay.spring,
        io.hearsay.test;
    exports io.hearsay.internal.core.rings to io.hearsay, io.hearsay.cli, io.hearsay.runtime;
    exports io.hearsay.internal.core.spi to
        io.hearsay, io.hearsay.cache, io.hearsay.cli, io.hearsay.crypto, io.hearsay.runtime, io.hearsay.simnet,
        io.hearsay.spring, io.hearsay.test;
    exports io.hearsay.internal.core.table to io.hearsay, io.hearsay.cli, io.hearsay.runtime;
    exports io.hearsay.internal.core.wire to
        io.hearsay, io.hearsay.cache, io.hearsay.cli, io.hearsay.crypto, io.hearsay.monitoring, io.hearsay.runtime,
        io.hearsay.simnet, io.hearsay.spring;
}
