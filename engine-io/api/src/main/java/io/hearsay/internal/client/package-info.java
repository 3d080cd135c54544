/** The entry points of a client: the polling API, and the client of a node. Both assemble the subpackages. */
package io.hearsay.internal.client;
