/** Ciphers, keys and node identities. This module has no public API. */
// The targets of the qualified exports are built later, and some dependencies are automatic modules.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.hearsay.crypto
{
    requires transitive io.hearsay.core;
    requires jdk.security.auth;

    requires static com.google.errorprone.annotations;
    requires static org.bouncycastle.provider;
    requires static org.jspecify;

    exports io.hearsay.internal.crypto.certificate to io.hearsay.runtime;
    exports io.hearsay.internal.crypto.cipher to io.hearsay, io.hearsay.cli, io.hearsay.runtime;
    exports io.hearsay.internal.crypto.identity to io.hearsay.runtime;
    exports io.hearsay.internal.crypto.keys to io.hearsay, io.hearsay.cli, io.hearsay.runtime;
    exports io.hearsay.internal.crypto.protection to io.hearsay, io.hearsay.cli, io.hearsay.runtime;
    exports io.hearsay.internal.platform to io.hearsay, io.hearsay.runtime, io.hearsay.test;
}
