/**
 * The main API of Hearsay. Start with {@link io.hearsay.Hearsay}, a cluster node that provides typed
 * {@linkplain io.hearsay.Topic topics}, {@linkplain io.hearsay.Table replicated tables},
 * {@linkplain io.hearsay.Endpoint requests} and the list of {@linkplain io.hearsay.Member members}.
 * <p>
 * A null argument causes a {@link NullPointerException} that names it, unless the parameter is marked as nullable.
 * <p>
 * Later releases may add methods to the interfaces in this package. Applications should implement only
 * {@link io.hearsay.Codec} and the functional interfaces. Packages under <code>io.hearsay.internal</code> are not part
 * of the API.
 */
@NullMarked
package io.hearsay;

import org.jspecify.annotations.NullMarked;
