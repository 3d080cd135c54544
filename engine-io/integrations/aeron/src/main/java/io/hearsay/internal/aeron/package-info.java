/** The implementation of the Aeron bridge. */
package io.hearsay.internal.aeron;
