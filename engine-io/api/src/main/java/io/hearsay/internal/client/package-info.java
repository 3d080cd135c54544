/** The client: its connection to an engine through shared memory, its member map and its table views. */
package io.hearsay.internal.client;
