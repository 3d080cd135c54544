/** Queues outgoing operations for the engine's rings, paces them, and completes their receipts. */
package io.hearsay.internal.node.send;
