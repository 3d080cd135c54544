/**
 * Local caches whose invalidations reach every member; see {@link io.hearsay.cache.NearCache}. This package needs the
 * optional dependency <code>com.github.ben-manes.caffeine:caffeine</code>.
 */
@NullMarked
package io.hearsay.cache;

import org.jspecify.annotations.NullMarked;
