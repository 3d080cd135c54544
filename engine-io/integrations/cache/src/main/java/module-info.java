/** Local Caffeine caches with cluster-wide invalidation. */
// The targets of the qualified exports are built later, and some dependencies are automatic modules.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.hearsay.cache
{
    requires transitive com.github.benmanes.caffeine;
    requires transitive io.hearsay;
    requires io.hearsay.runtime;

    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    exports io.hearsay.cache;

    exports io.hearsay.internal.cache to io.hearsay.hibernate, io.hearsay.spring;
}
