/** The types that the public bridge interface shares with its implementation. */
package io.hearsay.internal.aeron.provider;
