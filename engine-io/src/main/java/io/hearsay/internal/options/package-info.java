/** The interfaces through which the polling API configures and creates engines and clients. */
package io.hearsay.internal.options;
