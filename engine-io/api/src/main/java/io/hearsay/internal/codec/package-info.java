/** The adapters for the optional JSON libraries. */
package io.hearsay.internal.codec;
