/** The implementation of the near cache. */
package io.hearsay.internal.cache;
